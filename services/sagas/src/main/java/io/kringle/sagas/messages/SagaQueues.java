package io.kringle.sagas.messages;

import io.kringle.replication.CollectionKind;

/**
 * Names the internal task queues of sagas. Each handler has its own queue, so a node receives only
 * the steps that it defines, and a slow step occupies no slot of another.
 */
public final class SagaQueues {
  /** The partitions of these queues. */
  public static final CollectionKind KIND = new CollectionKind(11);

  private SagaQueues() {}

  /** Returns the queue whose workers supply the steps of a saga that was started without them. */
  public static String plan(String saga) {
    return "plan/" + saga;
  }

  public static String step(String saga, String step) {
    return "step/" + step + "/" + saga;
  }

  public static String compensation(String saga, String step) {
    return "compensation/" + step + "/" + saga;
  }

  /** Returns the saga to which a queue belongs; the empty text if the name is of no known form. */
  public static String sagaOf(String queue) {
    String[] parts = queue.split("/", queue.startsWith("plan/") ? 2 : 3);
    return parts.length == 3 || queue.startsWith("plan/") ? parts[parts.length - 1] : "";
  }
}
