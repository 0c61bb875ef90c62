package io.kringle;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The reads and writes of one run of a {@linkplain KringleStore#transact transaction's function}.
 * Reads block until the key's leader responds, and see the transaction's own writes. Writes stay in
 * the transaction until the function has returned.
 *
 * <pre>{@code
 * KringleMap<Long> balances = node.store().map("balances", Long.class);
 * node.store()
 *     .transact(tx -> {
 *       TransactionalMap<Long> accounts = tx.map(balances);
 *       accounts.put("ann", accounts.get("ann").orElse(0L) - 10);
 *       accounts.put("bob", accounts.get("bob").orElse(0L) + 10);
 *     })
 *     .await();
 * }</pre>
 *
 * <p>Only the function's thread may use this object, and only until the function returns. Each
 * method throws a {@link KringleException} if a key cannot be read, or of the kind {@code INVALID}
 * or {@code TOO_LARGE} if it is misused or exceeds a limit. The transaction then writes nothing,
 * even if the function catches the exception.
 */
public interface Transaction {
  /** The maximum number of keys that a transaction reads or writes. */
  int MAX_KEYS = 64;

  /**
   * The maximum size of a written value. A record holds the old and the new value together until
   * the transaction ends, and with the written keys they must not exceed 950 KiB.
   */
  int MAX_VALUE_BYTES = 400 * 1024;

  /** The maximum total size of the values that a transaction reads and writes. */
  int MAX_BYTES = 16 * 1024 * 1024;

  /** The maximum number of messages and tasks of a transaction. */
  int MAX_EFFECTS = 64;

  /** The maximum total size of its messages and tasks, with their names and headers. */
  int MAX_EFFECT_BYTES = 128 * 1024;

  /**
   * Reads a key. Later reads of the key return the same entry. After the transaction's own write,
   * the entry has the written value, and the version that was read before, or else 0.
   */
  default StoreEntry get(String key) {
    return getAll(List.of(key)).get(0);
  }

  /** Reads several keys concurrently, and returns their entries in the same order. */
  List<StoreEntry> getAll(List<String> keys);

  /** Writes a value without expiry and content type. */
  void put(String key, byte[] value);

  /** Writes text as UTF-8, without expiry and content type. */
  default void put(String key, String value) {
    put(key, value.getBytes(StandardCharsets.UTF_8));
  }

  /**
   * Writes a value that expires.
   *
   * @param timeToLive from 1 ms to 100 years, counted from the commit
   */
  void put(String key, byte[] value, Duration timeToLive);

  /** Deletes the value of a key, if it has one. */
  void delete(String key);

  /**
   * Reads a key, and changes it as {@link KringleStore#update} would, so that it keeps its expiry.
   */
  void update(String key, Function<Optional<byte[]>, Update<byte[]>> change);

  /**
   * Returns the view of a map within this transaction. If the map is {@linkplain
   * KringleMap#guardedBy(long) guarded}, its writes carry its token.
   *
   * @param map a map that a {@link KringleStore} has returned
   */
  <V> TransactionalMap<V> map(KringleMap<V> map);

  /**
   * Publishes a message exactly once if this transaction commits, shortly afterwards, and otherwise
   * never. The messages of transactions that write the same record reach a topic in commit order.
   * While the topic is full, they wait; once too many do, further commits fail with {@code
   * UNAVAILABLE}.
   *
   * @param topic a topic that {@link KringleTopics#topic} has returned
   */
  <M> void publish(KringleTopic<M> topic, M message, Headers headers);

  /** Publishes a message with an {@linkplain Headers#orderingKey ordering key}. */
  default <M> void publish(KringleTopic<M> topic, String orderingKey, M message) {
    publish(topic, message, Headers.orderingKey(orderingKey));
  }

  /** Publishes a message without headers. */
  default <M> void publish(KringleTopic<M> topic, M message) {
    publish(topic, message, Headers.NONE);
  }

  /**
   * Enqueues a task exactly once if this transaction commits, as {@link #publish} does. Its delay
   * counts from when the queue takes it.
   *
   * @param queue a queue that {@link KringleTasks#queue} has returned
   */
  <T> void enqueue(KringleQueue<T> queue, T task, TaskOptions options);

  /** Enqueues a task with the default options. */
  default <T> void enqueue(KringleQueue<T> queue, T task) {
    enqueue(queue, task, TaskOptions.DEFAULT);
  }
}
