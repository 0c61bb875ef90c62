package io.kringle.sim.overlay;

import io.kringle.common.io.TextInput;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Parses a file that says when nodes join and leave a simulated ring. Each line is one event, in
 * the format {@code seconds join|leave node}. Seconds count from the first lookup, and simultaneous
 * events keep their order. The initial nodes are named 0, 1, 2 and so on. Blank lines and lines
 * that start with {@code #} are ignored.
 */
final class ChurnScheduleParser {
  static final int MAX_LINES = 1_000_000;
  static final int MAX_LINE = 1_000;
  static final int MAX_NAME = 100;

  private static final Pattern WHITE_SPACE = Pattern.compile("\\s+");
  private static final double NANOS = 1e9;

  private ChurnScheduleParser() {}

  /** A join or a leave. {@code line} counts from 1, and {@code at} from the first lookup. */
  record Event(int line, Duration at, boolean joins, String node) {}

  /**
   * Returns the events ordered by time, for a ring with this initial size and lookup duration.
   *
   * @throws IOException if the file is unreadable or inconsistent; the message names the line
   */
  static List<Event> read(Path file, int nodes, Duration duration) throws IOException {
    List<Event> events = new ArrayList<>();
    try (BufferedReader reader = TextInput.reader(file)) {
      int number = 0;
      for (String line = reader.readLine(); line != null; line = reader.readLine()) {
        number++;
        check(number <= MAX_LINES, file + " has more than " + MAX_LINES + " lines");
        if (!line.isBlank() && !line.startsWith("#")) {
          events.add(event(file + ", line " + number, number, line, duration));
        }
      }
    } catch (CharacterCodingException notText) {
      throw new IOException(file + " is not UTF-8 text", notText);
    }
    events.sort(Comparator.comparing(Event::at));
    replay(file, events, nodes);
    return List.copyOf(events);
  }

  private static Event event(String where, int number, String line, Duration duration)
      throws IOException {
    check(line.length() <= MAX_LINE, where + " has more than 1000 characters");
    String[] words = WHITE_SPACE.split(line.strip(), -1);
    check(words.length == 3, where + " is not 'seconds join|leave node'");
    String action = words[1];
    check(
        action.equals("join") || action.equals("leave"),
        where + ": expected join or leave, was " + action);
    check(words[2].length() <= MAX_NAME, where + ": a node's name may have at most 100 characters");
    return new Event(number, time(where, words[0], duration), action.equals("join"), words[2]);
  }

  private static Duration time(String where, String text, Duration duration) throws IOException {
    double seconds;
    try {
      seconds = Double.parseDouble(text);
    } catch (NumberFormatException notANumber) {
      throw new IOException(where + ": not a number of seconds: " + text, notANumber);
    }
    check(
        seconds >= 0 && seconds * NANOS <= duration.toNanos(),
        where
            + ": the time of a join or leave must be between 0 and "
            + duration.toNanos() / NANOS
            + " seconds (the duration of the lookups), was "
            + text);
    return Duration.ofNanos((long) (seconds * NANOS));
  }

  /** Only absent nodes join, only present nodes leave, and at least one is always there. */
  private static void replay(Path file, List<Event> events, int nodes) throws IOException {
    Set<String> there = new HashSet<>();
    for (int i = 0; i < nodes; i++) {
      there.add(String.valueOf(i));
    }
    for (Event event : events) {
      String where = file + ", line " + event.line() + ": ";
      if (event.joins()) {
        check(
            there.add(event.node()),
            where + event.node() + " joins, but is already present in the ring");
      } else {
        check(
            there.remove(event.node()),
            where + event.node() + " leaves, but is not present in the ring");
        check(!there.isEmpty(), where + "no node is left in the ring after this line");
      }
    }
  }

  private static void check(boolean holds, String otherwise) throws IOException {
    if (!holds) {
      throw new IOException(otherwise);
    }
  }
}
