package io.kringle;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Takes the settings of a node, and starts it. Not thread-safe.
 *
 * <p>A setting has the value of the first of these sources that has one:
 *
 * <ol>
 *   <li>this builder;
 *   <li>the variables given to {@link #environment};
 *   <li>the file given to {@link #config};
 *   <li>the defaults in {@code reference.conf}. Two of them differ here: {@code listen} is a free
 *       port of the loopback address, and {@code http} is empty.
 * </ol>
 *
 * <p>System properties and the variables of the process set nothing by themselves.
 */
public interface KringleBuilder {

  /**
   * Sets the address at which the node listens for other nodes, as {@code host:port}. With port 0
   * the system chooses a free port.
   */
  default KringleBuilder listen(String endpoint) {
    return set("listen", endpoint);
  }

  /**
   * Sets the address at which other nodes reach this node, as {@code host:port}, if it differs from
   * {@link #listen}.
   */
  default KringleBuilder advertise(String endpoint) {
    return set("advertise", endpoint);
  }

  /**
   * Sets the nodes through which this node joins a ring, each as {@code host:port}. Without seeds,
   * a node with an empty data directory starts a new ring.
   */
  default KringleBuilder seeds(String... endpoints) {
    return set("seeds", List.of(endpoints));
  }

  /**
   * Sets the directory for the node's identity and its records. Without a directory the node keeps
   * everything in memory, and each start is that of a new node.
   */
  default KringleBuilder data(Path directory) {
    return set("data", directory.toString());
  }

  /**
   * Sets the address at which the node serves HTTP, as {@code host:port}. With port 0 the system
   * chooses a free port.
   */
  default KringleBuilder http(String endpoint) {
    return set("http", endpoint);
  }

  /**
   * Sets the node's id, 40 hexadecimal digits. Without, the node has the id in its data directory,
   * or draws one at random.
   */
  default KringleBuilder id(String id) {
    return set("id", id);
  }

  /**
   * Sets how many nodes keep each record, 1 to 9. A record can be read and written while a majority
   * of them is up.
   */
  default KringleBuilder replicas(int count) {
    return set("replicas", count);
  }

  /** Sets when a replica counts a write as written. */
  default KringleBuilder durability(Durability durability) {
    return set("durability", durability.name().toLowerCase(Locale.ROOT));
  }

  /**
   * Has several nodes start a new ring together. All of them get the same seeds, which name each of
   * them. When as many seeds wait as expected, this node included, they start the ring. If a seed
   * is in a ring already, the node joins that ring.
   *
   * @param nodes how many seeds have to wait, more than half of them
   */
  default KringleBuilder expect(int nodes) {
    return set("expect", nodes);
  }

  /** Lets the node start a new ring if none of its seeds answers. */
  default KringleBuilder mayStartRing() {
    return set("may-start-ring", true);
  }

  /**
   * Sets any setting.
   *
   * @param name as in {@code reference.conf}, without {@code kringle}: such as {@code
   *     store.timeout}
   * @param value a string, number, boolean or list
   */
  KringleBuilder set(String name, Object value);

  /** Sets a file with more settings, in HOCON, within an object {@code kringle}. */
  KringleBuilder config(Path hocon);

  /**
   * Sets variables with more settings, such as {@code KRINGLE_STORE_TIMEOUT}. To use those of the
   * process, pass {@code System.getenv()}.
   */
  KringleBuilder environment(Map<String, String> variables);

  /**
   * Sets the executor on which stages complete and handlers run. Without, stages complete on the
   * node's event loop, and handlers run on threads of the node. Calls of one subscriber keep their
   * order in any case.
   *
   * @param executor has to outlive the node. When it rejects a task, the task runs on a thread of
   *     the node
   */
  KringleBuilder callbackExecutor(Executor executor);

  /**
   * Adds code that registers handlers before the node joins its ring. A node owns keys from the
   * moment it has joined, so a service that is registered after {@link #start} misses its first
   * requests with {@code NO_SERVICE}.
   *
   * <pre>{@code
   * Kringle.builder()
   *     .beforeJoin(node -> node.services().registerFunction("echo", request -> request))
   *     .startAndWait();
   * }</pre>
   *
   * @param setup runs once, on a thread of the node, after those that were added earlier. Services
   *     and listeners are in place when it returns. Its other calls, such as subscriptions, begin
   *     when the node has joined; waiting for their stages throws {@link IllegalStateException}. If
   *     it throws, the start fails with {@code CANNOT_START} and that cause
   */
  KringleBuilder beforeJoin(Consumer<Kringle> setup);

  /**
   * Starts the node.
   *
   * @return completes when the node has joined its ring and serves. Fails with {@code
   *     CANNOT_START}, and a message that names the reason
   * @throws IllegalArgumentException if a setting is unknown or out of range, or if a system
   *     property has the name of a setting
   */
  CompletionStage<Kringle> start();

  /**
   * Returns the settings with which the node would start, one on each line, in HOCON. A comment on
   * each line names the source of the value.
   *
   * @throws IllegalArgumentException as {@link #start}
   */
  List<String> settings();

  /**
   * Starts the node, and waits until it has joined its ring and serves.
   *
   * @throws KringleException if the node cannot start
   * @throws IllegalArgumentException as {@link #start}
   */
  default Kringle startAndWait() {
    try {
      return start().toCompletableFuture().join();
    } catch (CompletionException failed) {
      throw failed.getCause() instanceof KringleException known ? known : failed;
    }
  }
}
