package io.kringle;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.observation.ObservationRegistry;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Configures and starts a node. This class is not thread-safe.
 *
 * <pre>{@code
 * Kringle node =
 *     Kringle.builder()
 *         .listen("10.0.0.2:7400")
 *         .seeds("10.0.0.1:7400")
 *         .data(Path.of("/var/lib/kringle"))
 *         .set("store.timeout", Duration.ofSeconds(3))
 *         .startAndWait();
 * }</pre>
 *
 * <p>Each setting is taken from the first of these sources that defines it:
 *
 * <ol>
 *   <li>this builder;
 *   <li>the variables passed to {@link #environment};
 *   <li>the file passed to {@link #config};
 *   <li>the defaults in {@code reference.conf}, with two exceptions: {@code listen} defaults to a
 *       free port on the loopback address, and {@code http} is empty (disabled).
 * </ol>
 *
 * <p>System properties and the process environment are not read implicitly.
 */
public interface KringleBuilder {

  /**
   * Sets the address on which the node listens for other nodes, as {@code host:port}. Port 0
   * selects a free port.
   */
  default KringleBuilder listen(String endpoint) {
    return set("listen", endpoint);
  }

  /**
   * Lets a client start while its ring is down, for an application that can work without the ring,
   * such as one that only caches. The start waits at most 3 s for a member. Until the client has
   * connected, which it keeps trying, it is not ready and its calls fail. A member ignores this.
   */
  default KringleBuilder optionalRing() {
    return set("ring.optional", true);
  }

  /**
   * Sets the address at which other nodes reach this node, as {@code host:port}, if it differs from
   * {@link #listen}.
   */
  default KringleBuilder advertise(String endpoint) {
    return set("advertise", endpoint);
  }

  /**
   * Sets the nodes through which this node joins a ring, each as {@code host:port}. A node with no
   * seeds and an empty data directory starts a new ring, also after a restart. On several machines,
   * give all nodes the same seeds and {@link #expect}.
   */
  default KringleBuilder seeds(String... endpoints) {
    return set("seeds", List.of(endpoints));
  }

  /**
   * Sets the directory that stores the node's identity and records. Without a directory, the node
   * keeps everything in memory and has a new identity after each start.
   */
  default KringleBuilder data(Path directory) {
    return set("data", directory.toString());
  }

  /**
   * Sets the file with a group credential, from {@code kringle ring-key admit --group}. Any number
   * of members may share the file; each makes its own key, and gets its own id. The node reloads a
   * changed file within seconds, and ends when the credential is revoked.
   */
  default KringleBuilder credential(Path file) {
    return set("security.credential", file.toString());
  }

  /**
   * Sets the address on which the node serves HTTP, as {@code host:port}. Port 0 selects a free
   * port.
   */
  default KringleBuilder http(String endpoint) {
    return set("http", endpoint);
  }

  /**
   * Sets the node's id, as 40 hexadecimal digits. By default, the node uses the id stored in its
   * data directory or certificate, or the ring assigns it one that keeps the shares even.
   */
  default KringleBuilder id(String id) {
    return set("id", id);
  }

  /**
   * Sets the name under which the node is {@linkplain KringleMembers listed}: 1 to 64 ASCII
   * letters, digits or {@code . _ = : -}. By default, the name is the first 8 digits of the node's
   * id.
   */
  default KringleBuilder name(String name) {
    return set("name", name);
  }

  /**
   * Sets up to 32 tags that describe the node to the other {@linkplain KringleMembers members},
   * such as {@code gpu} or {@code team=a}. Each tag has the form of a {@link #name}.
   */
  default KringleBuilder tags(String... tags) {
    return set("tags", List.of(tags));
  }

  /**
   * Sets the zone: the group of nodes that may fail together with this one, such as an availability
   * zone or a rack. The replicas of a record are placed in different zones. A zone has the form of
   * a {@link #name}. By default, it is the host of the advertised address.
   */
  default KringleBuilder zone(String zone) {
    return set("zone", zone);
  }

  /**
   * Sets the number of replicas of each record, from 1 to 9. A record can be read and written while
   * a majority of its replicas is available.
   */
  default KringleBuilder replicas(int count) {
    return set("replicas", count);
  }

  /** Sets when a replica acknowledges a write. The default is {@link Durability#FSYNC}. */
  default KringleBuilder durability(Durability durability) {
    return set("durability", durability.name().toLowerCase(Locale.ROOT));
  }

  /**
   * Sets what the node does with its data when it stops. Default: {@link OnStop#KEEP_PLACE} if its
   * records are in a data directory, otherwise {@link OnStop#LEAVE}.
   */
  default KringleBuilder onStop(OnStop mode) {
    return set("on-stop", mode.name().toLowerCase(Locale.ROOT).replace('_', '-'));
  }

  /**
   * Lets several nodes bootstrap a new ring together. Give all of them the same seeds, which must
   * include each of them; one name may stand for them all. They start the ring once the expected
   * number of them, including this node, is waiting. If a seed already belongs to a ring, the node
   * joins that ring instead.
   *
   * @param nodes the number of nodes that must be waiting. If that is more than half of the nodes
   *     that start together, they never form two rings
   */
  default KringleBuilder expect(int nodes) {
    return set("expect", nodes);
  }

  /** Allows the node to start a new ring if none of its seeds, all IP addresses, responds. */
  default KringleBuilder mayStartRing() {
    return set("may-start-ring", true);
  }

  /**
   * Makes the node a client of the ring of its seeds. A client offers the whole API, but owns no
   * arc and keeps no replica, so its start and stop move no data. It needs no address that other
   * nodes can reach. The start fails without seeds, or if the data directory holds replicas.
   *
   * <pre>{@code
   * KringleBuilder client = Kringle.builder().client().seeds("10.0.0.1:7400", "10.0.0.2:7400");
   * }</pre>
   */
  default KringleBuilder client() {
    return set("client", true);
  }

  /**
   * Sets the access token of a {@link #client}, which determines its permissions. Any number of
   * processes may share one token. It needs the {@link #ringCertificate}, and is sent only to
   * members that this certificate verifies. If the token is revoked or expires, the client ends
   * within seconds: calls in progress fail with {@code OUTCOME_UNKNOWN}, later ones with {@code
   * CLOSED}, and both give the reason, as does {@link Kringle#ended}.
   */
  default KringleBuilder token(String token) {
    return set("token", token);
  }

  /**
   * Reads the {@link #token} from a file. When the file changes, the client switches to the new
   * token within seconds.
   */
  default KringleBuilder tokenFile(Path file) {
    return set("token-file", file.toString());
  }

  /**
   * Sets the PEM file with the ring's public certificate, by which a client with a {@link #token}
   * verifies the members. {@code kringle ring-key certificate} prints it.
   */
  default KringleBuilder ringCertificate(Path file) {
    return set("security.issuers", file.toString());
  }

  /**
   * Sets a setting by name.
   *
   * @param name the path in {@code reference.conf} without the prefix {@code kringle}, such as
   *     {@code store.timeout}
   * @param value a string, number, boolean, {@link java.time.Duration} or list
   */
  KringleBuilder set(String name, Object value);

  /** Reads further settings from the {@code kringle} object of a HOCON file. */
  KringleBuilder config(Path hocon);

  /**
   * Reads further settings from variables such as {@code KRINGLE_STORE_TIMEOUT}. Pass {@code
   * System.getenv()} to use the process environment.
   */
  KringleBuilder environment(Map<String, String> variables);

  /**
   * Sets the executor for the callbacks of futures. By default, the node runs up to 1 024 of them
   * at a time on threads of its own. Handlers always run on the node's own threads.
   *
   * <p>The node does not depend on the executor, whose threads may therefore wait for futures. A
   * callback runs on a thread of the node instead if a thread waits for it and the executor is 50
   * ms behind, if the executor rejects it, or if the executor has started no callback for a second.
   * So do not rely on a single-threaded executor for mutual exclusion.
   */
  KringleBuilder callbackExecutor(Executor executor);

  /**
   * Adds the node's {@code kringle.*} meters to a registry of the application, until the node
   * stops. The tag {@code kringle.node} has the node's {@linkplain Kringle#endpoint endpoint}, so
   * several nodes can share a registry. Timers record each sample; other values are up to a second
   * old. {@link Kringle#metrics} is not affected.
   */
  KringleBuilder meterRegistry(MeterRegistry registry);

  /**
   * Observes each operation and each call of a handler in a registry of the application. With
   * Micrometer Tracing, they become spans by OpenTelemetry's conventions, and their context travels
   * in the {@link Headers}, also through nodes without a registry. Keys and values are not
   * recorded. {@code docs/guides/tracing.md} has an example.
   *
   * <p>An operation's observation starts on the calling thread and stops on a callback thread. The
   * registry's handlers should not block: they run on the event loop for a handler that does.
   */
  KringleBuilder observations(ObservationRegistry registry);

  /**
   * Sets the codec for the objects of maps, typed topics, services and tasks. Pass {@link
   * JacksonCodec#of JacksonCodec.of(mapper)} to use the application's {@code ObjectMapper}. The
   * default is JSON with support for {@code java.time} and {@code Optional}.
   */
  KringleBuilder codec(KringleCodec codec);

  /**
   * Adds a callback that registers handlers before the node joins its ring. A node owns keys as
   * soon as it has joined, so the first requests to a service that is registered after {@link
   * #start} go to another host, or wait for this one. If no seed responds before the callback, the
   * {@linkplain Kringle#id id} of a new member may still change until it has joined.
   *
   * <pre>{@code
   * Kringle.builder()
   *     .beforeJoin(
   *         node -> node.services().service("echo", String.class, String.class).handle(text -> text))
   *     .startAndWait();
   * }</pre>
   *
   * <p>The callback cannot wait for an operation, because operations start only when the node has
   * joined: {@code await()} throws {@link IllegalStateException}. If the callback waits in another
   * way, such as through {@code allOf}, its operations fail with {@code UNAVAILABLE} after {@code
   * kringle.start-timeout}. Subscribe to topics, join groups and open watches after {@link
   * #startAndWait} has returned.
   *
   * @param setup runs once on one of the node's threads, after the callbacks added earlier.
   *     Services and listeners are registered by the time it returns. If the callback throws, the
   *     start fails with {@code CANNOT_START} and the exception as its cause
   */
  KringleBuilder beforeJoin(Consumer<Kringle> setup);

  /**
   * Starts the node.
   *
   * @return a stage that completes when the node has joined its ring and is serving, or fails with
   *     {@code CANNOT_START} and a message that gives the reason. It fails with {@code INVALID} if
   *     a setting is unknown or out of range, or if a system property has the name of a setting
   */
  KringleFuture<Kringle> start();

  /**
   * Returns the effective settings in HOCON, one per line. A comment on each line names the source
   * of the value.
   *
   * @throws IllegalArgumentException if {@link #start} would fail with {@code INVALID}
   */
  List<String> settings();

  /**
   * Starts the node, and blocks until it has joined its ring and is serving.
   *
   * @throws KringleException if the node cannot start
   * @throws IllegalArgumentException if {@link #start} would fail with {@code INVALID}
   */
  Kringle startAndWait();
}
