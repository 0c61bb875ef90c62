package io.kringle.node.process;

import io.kringle.ring.Event;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Formats a structured log event as one line of text. The format is {@code name key=value key="a
 * value with spaces"}.
 */
public final class EventLine {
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

  /** Quotes and escapes a value if necessary, because peers control some values. */
  private static String value(String text) {
    String shown = text.length() <= MAX_VALUE ? text : text.substring(0, MAX_VALUE) + "...";
    if (BARE.matcher(shown).matches()) {
      return shown;
    }
    StringBuilder quoted = new StringBuilder("\"");
    shown
        .codePoints()
        .forEach(
            point -> {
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
