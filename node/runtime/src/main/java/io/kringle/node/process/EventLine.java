package io.kringle.node.process;

import io.kringle.ring.Event;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Formats a structured log event as one line of text. The format is {@code name key=value key="a
 * value with spaces"}.
 */
public final class EventLine {
  /** The logger of the events, so that an application can treat them separately. */
  public static final String LOGGER = "io.kringle.events";

  private static final Pattern FIELD =
      Pattern.compile(" ([^ =]++)=(?:\"((?:[^\"\\\\]++|\\\\.)*+)\"|(\\S*+))");
  private static final Pattern ESCAPE = Pattern.compile("\\\\(?:u(\\p{XDigit}{4})|(.))");

  private static final Pattern BARE =
      Pattern.compile("[\\w.,:;/+@%-]+", Pattern.UNICODE_CHARACTER_CLASS);
  private static final int MAX_VALUE = 500;

  private EventLine() {}

  static String of(Event event) {
    return event.fields().isEmpty() ? event.name() : event.name() + " " + fields(event);
  }

  public static String fields(Event event) {
    return event.fields().stream()
        .map(field -> field.key() + "=" + value(field.value()))
        .collect(Collectors.joining(" "));
  }

  /** Returns the fields of a line in their order, without quotes and escapes. */
  public static Map<String, String> parseFields(String line) {
    Map<String, String> fields = new LinkedHashMap<>();
    for (Matcher field = FIELD.matcher(line); field.find(); ) {
      String quoted = field.group(2);
      fields.put(
          field.group(1),
          quoted == null ? field.group(3) : ESCAPE.matcher(quoted).replaceAll(EventLine::unescape));
    }
    return fields;
  }

  private static String unescape(MatchResult escape) {
    String hex = escape.group(1);
    return Matcher.quoteReplacement(
        hex == null ? escape.group(2) : Character.toString(Integer.parseInt(hex, 16)));
  }

  /** Quotes and escapes a value if necessary, because peers control some values. */
  private static String value(String text) {
    String shown = text.length() <= MAX_VALUE ? text : text.substring(0, MAX_VALUE) + "...";
    if (BARE.matcher(shown).matches()) {
      return shown;
    }
    StringBuilder quoted = new StringBuilder("\"");
    shown
        .codePoints()
        .forEach(point -> {
          if (point == '"' || point == '\\') {
            quoted.append('\\').appendCodePoint(point);
          } else if (Character.isISOControl(point)
              || Character.getType(point) == Character.LINE_SEPARATOR
              || Character.getType(point) == Character.PARAGRAPH_SEPARATOR
              || Character.getType(point) == Character.SURROGATE) {
            quoted.append(String.format(Locale.ROOT, "\\u%04x", point));
          } else {
            quoted.appendCodePoint(point);
          }
        });
    return quoted.append('"').toString();
  }
}
