package io.kringle.tasks.internal.shard;

import io.kringle.ring.Id;
import io.kringle.tasks.messages.TaskMessage;
import java.util.HexFormat;
import java.util.Optional;

/**
 * Where the things of a shard lie on its collection. Tasks without an outcome lie in the order in
 * which they are due, those of each priority and tenant together:
 *
 * <pre>t priority (1 digit) tenant (8) due (12) sequence (8)</pre>
 *
 * all of them hexadecimal. Those that are due at a time of day have lines of their own, with a
 * priority that is four higher. A tenant is identified by 32 bits of its hash.
 */
final class ShardKeys {
  static final String TASK = "t";
  static final String CLAIM = "c";
  static final String ENDED = "e";
  static final String DEAD = "d";
  static final String UNIQUE = "u";
  static final String MOVED = "m";
  static final String SESSION = "s";
  static final String OUTPUT = "o";
  static final String GIVEN_UP = "g";
  static final String TALLY = "n";
  static final String SCHEDULE = "r";
  static final String LANE = "l";
  static final String BEHIND = "b";
  static final String STANDS = "w";
  static final String START_LOG = "q";
  static final String JOB = "j";

  /** What is added to the priority of a task that is due at a time of day. */
  private static final int BY_DATE = 4;

  /** The number of lines per priority that tenants share once a shard has too many lines. */
  private static final int OVERFLOW_LINES = 256;

  /** Of what all tasks of one line begin with, without the {@link #TASK}. */
  private static final int LINE = 9;

  private static final int DUE = 12;
  private static final int SEQUENCE = 8;
  private static final long MAX_DUE = (1L << (4 * DUE)) - 1;

  private ShardKeys() {}

  /**
   * Returns the name of the line of a task. It is valid whatever another node says of the task.
   *
   * @param isByDate whether the task is due at a time of day, and not by the clock of the arc
   * @param overflows whether to choose among the few lines that tenants share
   */
  static String line(TaskMessage.NewTask task, boolean isByDate, boolean overflows) {
    int tenant = task.tenant().isEmpty() ? 0 : Id.ofKey(task.tenant()).hashCode();
    int priority = Math.floorMod(task.priority(), BY_DATE) + (isByDate ? BY_DATE : 0);
    return priority
        + HexFormat.of().toHexDigits(overflows ? Math.floorMod(tenant, OVERFLOW_LINES) : tenant);
  }

  /**
   * Returns a place in a line.
   *
   * @param due when, in milliseconds
   * @param sequence orders the tasks that are due at the same time
   */
  static String of(String line, long due, long sequence) {
    HexFormat hex = HexFormat.of();
    return line
        + hex.toHexDigits(Math.max(0, Math.min(MAX_DUE, due)), DUE)
        + hex.toHexDigits(sequence, SEQUENCE);
  }

  /** Where it is written which task has this unique key: one of the queue, or of the lane. */
  static Optional<String> unique(TaskMessage.NewTask task) {
    String scope = task.lane().isEmpty() ? "" : task.lane().length() + ":" + task.lane();
    return task.unique().map(key -> UNIQUE + Id.ofKey(scope + key));
  }

  /** What the places of all tasks in one line with this one begin with. */
  static String line(String place) {
    return place.substring(0, LINE);
  }

  static int priority(String place) {
    return Character.digit(place.charAt(0), 16) % BY_DATE;
  }

  /** Whether the task at a place is due at a time of day. */
  static boolean isByDate(String place) {
    return Character.digit(place.charAt(0), 16) >= BY_DATE;
  }

  /** When the task at a place is due. */
  static long due(String place) {
    return Long.parseLong(place, LINE, LINE + DUE, 16);
  }

  /** Returns whether the sequence number of a place is in {@code [from, to)}; places wrap it. */
  static boolean isNumberedWithin(String place, long from, long to) {
    int sequence = HexFormat.fromHexDigits(place, LINE + DUE, LINE + DUE + SEQUENCE);
    return Integer.toUnsignedLong(sequence - (int) from) < to - from;
  }
}
