package io.kringle.cli.client;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;

/** Reads server-sent events, as the HTML standard defines them, one at a time. */
public final class EventStreamReader implements AutoCloseable {
  private final BufferedReader lines;

  public EventStreamReader(InputStream in) {
    lines = new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8));
  }

  /** Waits for the next event; empty when the stream has ended. */
  public Optional<Event> next() throws IOException {
    String id = "";
    String type = "message";
    String delivery = "";
    StringBuilder data = new StringBuilder();
    boolean any = false;
    for (String line = lines.readLine(); line != null; line = lines.readLine()) {
      if (line.isEmpty()) {
        if (any) {
          return Optional.of(new Event(id, type, data.toString(), delivery));
        }
        continue;
      }
      int colon = line.indexOf(':');
      String field = colon < 0 ? line : line.substring(0, colon);
      String value =
          colon < 0 ? "" : line.substring(line.startsWith(" ", colon + 1) ? colon + 2 : colon + 1);
      switch (field) {
        case "id" -> id = value;
        case "event" -> type = value;
        case "delivery" -> delivery = value;
        case "data" -> {
          data.append(any ? "\n" : "").append(value);
          any = true;
        }
        default -> {} // A comment, or a field that the standard has us ignore.
      }
    }
    return Optional.empty();
  }

  @Override
  public void close() throws IOException {
    lines.close();
  }

  /**
   * One event.
   *
   * @param id empty if it has none
   * @param type {@code message} unless it says otherwise
   * @param delivery how often it was delivered to the group, this time included; empty if it is no
   *     group's
   */
  public record Event(String id, String type, String data, String delivery) {
    /** What was published; a node sends what this format cannot carry as Base64. */
    public byte[] bytes() {
      return type.startsWith("binary")
          ? Base64.getDecoder().decode(data)
          : data.getBytes(StandardCharsets.UTF_8);
    }
  }
}
