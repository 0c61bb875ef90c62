package io.kringle.tasks.internal.partition;

import io.kringle.ring.Id;
import io.kringle.tasks.messages.TaskMessage;
import java.util.HexFormat;
import java.util.Optional;

/**
 * Where the things of a partition lie on its collection. Tasks without an outcome lie in the order
 * in which they are due, those of each priority and tenant together:
 *
 * <pre>t priority (1 digit) tenant (8) due (12) sequence (8)</pre>
 *
 * all of them hexadecimal. Those that are due at a time of day have queues of their own, with a
 * priority that is four higher. A tenant is identified by 32 bits of its hash.
 */
final class PartitionKeys {
  static final String TASK = "t";
  static final String CLAIM = "c";
  static final String OUTCOME = "e";
  static final String DEAD = "d";
  static final String UNIQUE = "u";
  static final String MOVED = "m";
  static final String SESSION = "s";
  static final String OUTPUT = "o";
  static final String DEAD_TASK = "g";
  static final String METADATA = "n";
  static final String SCHEDULE = "r";
  static final String LANE = "l";
  static final String FOLLOWER_POINTER = "b";
  static final String FOLLOWER = "w";
  static final String START_LOG = "q";
  static final String JOB = "j";

  /** What is added to the priority of a task that is due at a time of day. */
  private static final int BY_DATE = 4;

  /** The number of queues per priority that tenants share once a partition has too many queues. */
  private static final int OVERFLOW_QUEUES = 256;

  /** Of what all tasks of one queue begin with, without the {@link #TASK}. */
  private static final int QUEUE_NAME_LENGTH = 9;

  private static final int DUE = 12;
  private static final int SEQUENCE = 8;
  private static final long MAX_DUE = (1L << (4 * DUE)) - 1;

  private PartitionKeys() {}

  /**
   * Returns the name of the queue of a task. It is valid whatever another node says of the task.
   *
   * @param isByDate whether the task is due at a time of day, and not by the clock of the arc
   * @param overflows whether to choose among the few queues that tenants share
   */
  static String tenantQueue(TaskMessage.NewTask task, boolean isByDate, boolean overflows) {
    int tenant = task.tenant().isEmpty() ? 0 : Id.ofKey(task.tenant()).hashCode();
    int priority = Math.floorMod(task.priority(), BY_DATE) + (isByDate ? BY_DATE : 0);
    return priority
        + HexFormat.of().toHexDigits(overflows ? Math.floorMod(tenant, OVERFLOW_QUEUES) : tenant);
  }

  /**
   * Returns a position in a queue.
   *
   * @param due when, in milliseconds
   * @param sequence orders the tasks that are due at the same time
   */
  static String of(String queue, long due, long sequence) {
    HexFormat hex = HexFormat.of();
    return queue
        + hex.toHexDigits(Math.max(0, Math.min(MAX_DUE, due)), DUE)
        + hex.toHexDigits(sequence, SEQUENCE);
  }

  /** Where it is written which task has this unique key: one of the queue, or of the lane. */
  static Optional<String> unique(TaskMessage.NewTask task) {
    String scope = task.lane().isEmpty() ? "" : task.lane().length() + ":" + task.lane();
    return task.unique().map(key -> UNIQUE + Id.ofKey(scope + key));
  }

  /** What the positions of all tasks in one queue with this one begin with. */
  static String tenantQueue(String position) {
    return position.substring(0, QUEUE_NAME_LENGTH);
  }

  static int priority(String position) {
    return Character.digit(position.charAt(0), 16) % BY_DATE;
  }

  /** Whether the task at a position is due at a time of day. */
  static boolean isByDate(String position) {
    return Character.digit(position.charAt(0), 16) >= BY_DATE;
  }

  /** When the task at a position is due. */
  static long due(String position) {
    return Long.parseLong(position, QUEUE_NAME_LENGTH, QUEUE_NAME_LENGTH + DUE, 16);
  }

  /**
   * Returns whether the sequence number of a position is in {@code [from, to)}; positions wrap it.
   */
  static boolean isNumberedWithin(String position, long from, long to) {
    int sequence =
        HexFormat.fromHexDigits(
            position, QUEUE_NAME_LENGTH + DUE, QUEUE_NAME_LENGTH + DUE + SEQUENCE);
    return Integer.toUnsignedLong(sequence - (int) from) < to - from;
  }
}
