package io.kringle.services.internal.shard;

import io.kringle.ring.Id;
import io.kringle.services.messages.TaskMessage;
import java.util.HexFormat;
import java.util.Optional;

/**
 * Where the things of a shard lie on its shelf. Tasks without an outcome lie in the order in which
 * they are due, those of each priority and tenant together:
 *
 * <pre>t priority (1 digit) tenant (3) due (12) number (6) salt (4)</pre>
 *
 * all of them hexadecimal. Those that are due at a time of day have lines of their own, with a
 * priority that is four higher. A tenant is known by a part of its hash, so that there are never
 * more than {@value #TENANTS} lines of one priority.
 */
final class Places {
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
  static final String PERMIT = "p";
  static final String LEADERS = "k";
  static final String BEGUN = "q";

  /** What is added to the priority of a task that is due at a time of day. */
  private static final int BY_DATE = 4;

  /** So many lines of one priority there may be. */
  static final int TENANTS = 4_096;

  /** Of what all tasks of one line begin with, without the {@link #TASK}. */
  private static final int LINE = 4;

  private static final int DUE = 12;
  private static final int NUMBER = 6;
  private static final long MOST_DUE = (1L << (4 * DUE)) - 1;

  private Places() {}

  /**
   * The place of a task. It is one, whatever another node says of the task.
   *
   * @param isByDate whether it is due at a time of day, and not by the clock of the arc
   * @param due when, in milliseconds
   * @param number for the order among those that are due at the same time
   * @param salt that no other leader has
   */
  static String of(TaskMessage.NewTask task, boolean isByDate, long due, long number, int salt) {
    int tenant =
        task.tenant().isEmpty() ? 0 : Math.floorMod(Id.ofKey(task.tenant()).hashCode(), TENANTS);
    long priority = (long) Math.floorMod(task.priority(), BY_DATE) + (isByDate ? BY_DATE : 0);
    HexFormat hex = HexFormat.of();
    return hex.toHexDigits(priority * TENANTS + tenant, LINE)
        + hex.toHexDigits(Math.max(0, Math.min(MOST_DUE, due)), DUE)
        + hex.toHexDigits(number, NUMBER)
        + hex.toHexDigits((short) salt);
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
}
