package io.kringle.tasks.protocol.partition;

import io.kringle.common.RequestKey;
import io.kringle.replication.OutboxPosition;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.tasks.messages.TaskItem;
import io.kringle.tasks.messages.TaskMessage;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/**
 * Defines the keys under which a queue partition stores its data. An open task's key is {@link
 * #TASK} plus its hexadecimal <em>position</em>, which sorts by tenant queue and then by due time:
 *
 * <pre>priority (1 digit) tenant (8) due (12) sequence (8)</pre>
 *
 * Tasks with wall-clock times have separate tenant queues, whose priority digit is four higher. A
 * tenant is identified by 32 bits of its hash.
 */
final class PartitionKeys {
  static final String TASK = "t";
  static final String CLAIM = "c";
  static final String OUTCOME = "e";
  static final String OLD_OUTCOME = "f";
  static final String DEAD = "d";
  static final String UNIQUE = "u";
  static final String MOVED = "m";

  static final String OUTPUT = "o";
  static final String DEAD_TASK = "g";
  static final String METADATA = "n";
  static final String SCHEDULE = "r";
  static final String SCHEDULE_BODY = "a";
  static final String LANE = "l";
  static final String FOLLOWER_POINTER = "b";
  static final String FOLLOWER = "w";
  static final String START_LOG = "q";
  static final String JOB = "j";
  static final String EXPIRING = "x";

  /** The prefixes under which a task can be found by its id. */
  static final List<String> BY_ID =
      List.of(MOVED, TASK, FOLLOWER_POINTER, OUTCOME, OLD_OUTCOME, OUTPUT, DEAD_TASK);

  /** The offset added to the priority of a task with a wall-clock time. */
  private static final int BY_DATE = 4;

  /** The number of shared queues per priority, used once there are too many tenant queues. */
  private static final int OVERFLOW_QUEUES = 256;

  private static final int QUEUE_NAME_LENGTH = 9;

  private static final int DUE = 12;
  private static final int SEQUENCE = 8;
  private static final long MAX_DUE = (1L << (4 * DUE)) - 1;

  private PartitionKeys() {}

  /**
   * Returns the name of a task's tenant queue, which is valid for any input from a peer.
   *
   * @param isByDate whether the task is due by the wall clock rather than the arc's clock
   * @param overflows whether to choose one of the shared queues
   */
  static String tenantQueue(TaskMessage.NewTask task, boolean isByDate, boolean overflows) {
    int tenant = task.tenant().isEmpty() ? 0 : Id.ofKey(task.tenant()).hashCode();
    int priority = Math.floorMod(task.priority(), BY_DATE) + (isByDate ? BY_DATE : 0);
    return priority
        + HexFormat.of().toHexDigits(overflows ? Math.floorMod(tenant, OVERFLOW_QUEUES) : tenant);
  }

  /** Returns a position; {@code sequence} orders the tasks with the same due time. */
  static String of(String queue, long due, long sequence) {
    HexFormat hex = HexFormat.of();
    return queue
        + hex.toHexDigits(Math.max(0, Math.min(MAX_DUE, due)), DUE)
        + hex.toHexDigits(sequence, SEQUENCE);
  }

  /** Returns the item key for a task's unique key, which is scoped to its lane, if any. */
  static Optional<String> unique(TaskMessage.NewTask task) {
    String scope = task.lane().isEmpty() ? "" : task.lane().length() + ":" + task.lane();
    return task.unique().map(key -> UNIQUE + Id.ofKey(scope + key));
  }

  /** Returns the key of a receipt among the {@link PartitionState#expiring} items. */
  static String receipt(RequestKey key) {
    return "k" + key.name();
  }

  /** Returns the item key for the cursor of an outbox. */
  static String sender(OutboxPosition position) {
    return EXPIRING + position.sender();
  }

  static boolean isPosition(String text) {
    return text.length() == QUEUE_NAME_LENGTH + DUE + SEQUENCE
        && text.chars().allMatch(HexFormat::isHexDigit);
  }

  /**
   * Decides whether an item is restored from a backup. A claim is not, because its node belongs to
   * the original ring. Nor is a task with a malformed position, on which the partition's leader
   * would fail whenever it looks for work.
   */
  static boolean isRestored(String key, Message item) {
    if (key.startsWith(TASK) && !isPosition(key.substring(1))) {
      return false;
    }
    return !key.startsWith(CLAIM)
        && !(item instanceof TaskItem.OpenTask task && !isPosition(task.id()));
  }

  static String tenantQueue(String position) {
    return position.substring(0, QUEUE_NAME_LENGTH);
  }

  static int priority(String position) {
    return Character.digit(position.charAt(0), 16) % BY_DATE;
  }

  static boolean isByDate(String position) {
    return Character.digit(position.charAt(0), 16) >= BY_DATE;
  }

  static long due(String position) {
    return Long.parseLong(position, QUEUE_NAME_LENGTH, QUEUE_NAME_LENGTH + DUE, 16);
  }

  /** Returns whether a position's sequence number, which wraps, is in {@code [from, to)}. */
  static boolean isNumberedWithin(String position, long from, long to) {
    int sequence =
        HexFormat.fromHexDigits(
            position, QUEUE_NAME_LENGTH + DUE, QUEUE_NAME_LENGTH + DUE + SEQUENCE);
    return Integer.toUnsignedLong(sequence - (int) from) < to - from;
  }
}
