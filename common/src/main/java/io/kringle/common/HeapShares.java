package io.kringle.common;

/**
 * The budgets into which a node divides its heap. Together they take less than a heap of 256 MiB or
 * more, so a new budget must take its part from the others. The records that the storage keeps on
 * the heap come on top ({@code store.memory-share}).
 */
public enum HeapShares {
  /** The state of the queues, sagas, leases and blobs that the node leads. */
  LEADER_MEMORY(10),
  /** Messages that wait to be sent: two thirds for members, and one third for clients. */
  SEND_QUEUES(9, 24),
  /** Bodies of HTTP requests. The minimum lets a token send the largest batch. */
  HTTP_BODIES(6, 22),
  /** Events that wait for slow HTTP subscribers. */
  HTTP_EVENTS(4),
  /** Responses that HTTP clients have not read yet. */
  HTTP_RESPONSES(6),
  /** The values that HTTP requests for single records and tasks may read. */
  HTTP_VALUE_READS(6),
  /** The values that batches and transactions over HTTP may read. */
  HTTP_BULK_READS(4),
  /** The values of running transactions. The minimum fits the largest transaction. */
  TRANSACTIONS(7, 17),
  /** Changes that wait for the listeners of watches. */
  WATCHES(2),

  /** Changes that shared watches collect while their listeners are busy. */
  WATCH_BACKLOGS(1),
  /** The topics in which the node takes part, without their messages, and its clients' filters. */
  TOPICS(8),
  /** The bookkeeping of the consumer groups that the node leads. */
  CONSUMER_GROUPS(4),
  /** Broadcasts that await responses. */
  BROADCASTS(2),
  /** Cache values that wait to be stored. */
  CACHE_WRITES(4),
  /** Unanswered requests to the node's services. */
  SERVICE_REQUESTS(4),
  /** Unanswered calls that the node has sent to services. */
  SERVICE_CALLS(3),
  /** Commands in the mailboxes of entities. */
  ENTITY_MAILBOXES(4),
  /** The cached states of entities. */
  ENTITY_STATES(8),
  /** Unanswered commands that the node has sent to entities. */
  ENTITY_COMMANDS(3),
  /** Messages of peers that wait for a handler. */
  PEER_MESSAGES(2);

  private final int percent;
  private final long minBytes;

  HeapShares(int percent) {
    this(percent, 0);
  }

  HeapShares(int percent, int minMebibytes) {
    this.percent = percent;
    this.minBytes = (long) minMebibytes << 20;
  }

  /** Returns the maximum size of this JVM's heap in bytes. */
  public static long maxHeapBytes() {
    return Runtime.getRuntime().maxMemory();
  }

  /** Returns the share of the heap in percent. */
  public int percent() {
    return percent;
  }

  /** Returns the budget in bytes for a heap of this size. Protocols take that from their world. */
  public long of(long heapBytes) {
    return Math.max(minBytes, (long) (heapBytes / 100.0 * percent));
  }

  /** Returns the budget in bytes in this JVM. */
  public long bytes() {
    return of(maxHeapBytes());
  }
}
