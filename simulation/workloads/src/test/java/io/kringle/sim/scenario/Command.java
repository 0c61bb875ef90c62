package io.kringle.sim.scenario;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One kind of command.
 *
 * @param form how it is written: {@code put KEY VALUE at NODE}. A name in capitals stands for a
 *     word, and with an ellipsis for one or more
 * @param start begins it, with the words by those names, and returns whether it is over
 */
record Command(String form, Function<Map<String, String>, BooleanSupplier> start) {
  private static final Pattern NAME = Pattern.compile("([A-Z]+)(…?)");

  /** The words by the names that the form has for them; empty if this is another command. */
  Optional<Map<String, String>> match(String line) {
    List<String> names = new ArrayList<>();
    String pattern =
        NAME.matcher(form)
            .replaceAll(name -> {
              names.add(name.group(1));
              return name.group(2).isEmpty() ? "(\\\\S+)" : "(\\\\S.*)";
            });
    Matcher words = Pattern.compile(pattern).matcher(line);
    if (!words.matches()) {
      return Optional.empty();
    }
    Map<String, String> byName = new LinkedHashMap<>();
    for (int i = 0; i < names.size(); i++) {
      byName.put(names.get(i), words.group(i + 1));
    }
    return Optional.of(byName);
  }

  /** Its first word. */
  String verb() {
    return form.split(" ", -1)[0];
  }
}
