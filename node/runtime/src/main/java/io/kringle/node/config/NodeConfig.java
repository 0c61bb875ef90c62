package io.kringle.node.config;

import com.typesafe.config.Config;
import io.kringle.Durability;
import io.kringle.node.spi.RequestLimits;
import io.kringle.node.spi.admission.Capacity;
import io.kringle.replication.ReplicationConfig;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Ranges;
import io.kringle.ring.SettingRules;
import io.kringle.ring.identity.PeerAuthenticator;
import io.kringle.ring.identity.ProofOfWork;
import io.kringle.ring.settings.SettingsReader;
import io.kringle.ring.tcp.TransportConfig;
import io.kringle.spi.GatewaySettings;
import io.kringle.storage.MemoryStorageProvider;
import io.kringle.storage.RocksMemory;
import io.kringle.storage.RocksStorageProvider;
import io.kringle.storage.StorageProvider;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Everything that can be set of a node. {@code reference.conf} holds the defaults and says what
 * each means; {@link #read} is the only place where settings are read by name, and {@link
 * NodeSettings} says where they come from.
 *
 * @param listen where it listens for other nodes; port 0 lets the system choose
 * @param advertise where others reach it, if that differs
 * @param seeds nodes to join through
 * @param data where its identity and records are kept; empty: nowhere
 * @param http where HTTP is served; empty: nowhere
 * @param id its id; empty: drawn at random, or as the data directory says
 * @param expect how many of the seeds start a ring together; 0: none does
 * @param mayStartRing whether it may start a ring of its own when no seed answers
 * @param replicas how many nodes keep each record; 1 to {@link ReplicationConfig#MAX_REPLICAS}
 * @param durability when a write counts as written down
 * @param startTimeout until joining is given up; 1 ms to 365 d
 * @param stopTimeout until an orderly stop is given up; 1 ms to 365 d
 * @param keepPlace how long the node is expected back after an orderly stop; a second to a day
 * @param restarts how often a broken node comes back by itself within the window; at least 0
 * @param restartWindow how long a restart counts; 1 ms to 365 d
 * @param maxCalls how many calls may wait at a time; at least 1
 * @param transport of the connections to other nodes
 * @param handlers of what the application wants called
 * @param security of its identity towards other nodes
 * @param storage of the records on its disk
 * @param gateway of the HTTP gateway
 * @param layers of its protocols, without what settings of the whole node say of them: see {@link
 *     StackConfig#of}
 */
public record NodeConfig(
    Endpoint listen,
    Optional<Endpoint> advertise,
    List<Endpoint> seeds,
    Optional<Path> data,
    Optional<Endpoint> http,
    Optional<Id> id,
    int expect,
    boolean mayStartRing,
    int replicas,
    Durability durability,
    Duration startTimeout,
    Duration stopTimeout,
    Duration keepPlace,
    int restarts,
    Duration restartWindow,
    int maxCalls,
    TransportConfig transport,
    Handlers handlers,
    Capacity.Settings capacity,
    Security security,
    Storage storage,
    GatewaySettings gateway,
    StackConfig layers) {
  private static final Duration MIN_ABSENCE = Duration.ofSeconds(1);

  /** The largest that {@code store.max-value} may be, in bytes. */
  public static final int MAX_VALUE_BYTES = RequestLimits.MAX_VALUE_BYTES;

  /** Checks the ranges and copies the list. */
  public NodeConfig {
    seeds = List.copyOf(seeds);
    Ranges.within(KnownSettings.ROOT + ".replicas", replicas, 1, ReplicationConfig.MAX_REPLICAS);
    require(
        expect == 0 || (expect <= seeds.size() && expect > seeds.size() / 2),
        "expect",
        "must be 0, or more than half of the "
            + seeds.size()
            + " seeds and not more than all of them",
        expect);
    require(restarts >= 0, "restarts", "must be at least 0", restarts);
    require(maxCalls >= 1, "max-calls", "must be at least 1", maxCalls);
    requireTime("start-timeout", startTimeout);
    requireTime("stop-timeout", stopTimeout);
    requireTime("restart-window", restartWindow);
    require(
        keepPlace.compareTo(MIN_ABSENCE) >= 0
            && keepPlace.compareTo(ReplicationConfig.Stop.MAX_KEEP_PLACE) <= 0,
        "keep-place",
        "must be between 1s and 24h",
        keepPlace);
    if (advertise.isEmpty() && listen.isWildcard()) {
      throw new IllegalArgumentException(
          ("kringle.listen is %s, which leads other nodes nowhere: say by kringle.advertise"
                  + " (--advertise HOST:PORT) where they reach this node")
              .formatted(listen));
    }
    if (storageProvider(storage, data).isPersistent() && data.isEmpty()) {
      throw new IllegalArgumentException(
          "the storage engine %s (kringle.store.engine) needs a directory: set kringle.data"
              .formatted(storage.engine().orElseThrow()));
    }
    advertise.ifPresent(endpoint -> requireReachable("advertise", endpoint));
    seeds.forEach(endpoint -> requireReachable("seeds", endpoint));
  }

  /** Whether the records of one life are there in the next. */
  public boolean remembersRecords() {
    return data.isPresent() && durability != Durability.MEMORY && storageProvider().isPersistent();
  }

  /** Returns the limits of gateway requests and key lookups: a feature's, or else the widest. */
  public RequestLimits requestLimits() {
    record Widest(int maxValueBytes, Duration timeout) implements RequestLimits {}
    return layers
        .features()
        .find(RequestLimits.class)
        .orElse(new Widest(MAX_VALUE_BYTES, gateway.walkTimeout()));
  }

  /** The storage engine. */
  public StorageProvider storageProvider() {
    return storageProvider(storage, data);
  }

  private static StorageProvider storageProvider(Storage storage, Optional<Path> data) {
    String usual = data.isPresent() ? RocksStorageProvider.NAME : MemoryStorageProvider.NAME;
    try {
      return StorageProvider.named(storage.engine().orElse(usual));
    } catch (IllegalArgumentException unknown) {
      throw new IllegalArgumentException("kringle.store.engine: " + unknown.getMessage(), unknown);
    }
  }

  /**
   * Settings of handlers: services, subscribers, watches, and what else the application wants
   * called.
   *
   * @param threads how many run at a time where the JVM has no virtual threads; at least 1
   * @param virtualThreads how many run at a time where it has; at least 1
   */
  public record Handlers(int threads, int virtualThreads) {
    /** Checks the ranges. */
    public Handlers {
      SettingRules.requirePositive("threads", threads);
      SettingRules.requirePositive("virtual-threads", virtualThreads);
    }
  }

  /**
   * Settings of a node's identity towards other nodes.
   *
   * @param mode which connections it makes and accepts; empty: as its certificate and the address
   *     where it listens suggest
   * @param idWork the work that a public ring asks of ids, in bits; 0 to {@link
   *     ProofOfWork#MAX_BITS}
   * @param certificate a PEM file with its certificate, if an authority of the operator's own has
   *     issued it, and with those between
   * @param key the PEM file with the private key of that certificate
   * @param issuers a PEM file with the certificates of the authorities that admit nodes
   */
  public record Security(
      Optional<PeerAuthenticator.Mode> mode,
      int idWork,
      Optional<String> certificate,
      Optional<String> key,
      Optional<String> issuers) {
    /** Checks the range, and that the files are there together. */
    public Security {
      Ranges.within(KnownSettings.ROOT + ".security.id-work", idWork, 0, ProofOfWork.MAX_BITS);
      SettingRules.require(
          certificate.isPresent() == key.isPresent()
              && certificate.isPresent() == issuers.isPresent(),
          KnownSettings.ROOT + ".security.certificate",
          "needs key and issuers as well, and they need it",
          certificate.orElse(""));
    }
  }

  /**
   * Settings of the records on a node's disk.
   *
   * @param reserveBytes no values are taken with less than this free on disk; at least 0
   * @param memoryShare the share of the heap from which the memory engine rejects new data; more
   *     than 0, at most 0.8
   * @param engine the name of the storage engine; empty: RocksDB with a data directory, memory
   *     without
   * @param acceptDamage whether a node with damaged records that no other node has may start
   *     without them
   * @param rocksdb how much memory RocksDB takes, where it is the engine
   */
  public record Storage(
      long reserveBytes,
      double memoryShare,
      Optional<String> engine,
      boolean acceptDamage,
      RocksMemory rocksdb) {
    private static final double MAX_MEMORY_SHARE = 0.8;

    /** Checks the ranges. */
    public Storage {
      SettingRules.requireNotNegative("reserve", reserveBytes);
      SettingRules.require(
          memoryShare > 0 && memoryShare <= MAX_MEMORY_SHARE,
          "memory-share",
          "must be more than 0 and at most " + MAX_MEMORY_SHARE,
          memoryShare);
    }
  }

  private static void require(boolean holds, String key, String rule, Object actual) {
    SettingRules.require(holds, KnownSettings.ROOT + "." + key, rule, actual);
  }

  private static void requireReachable(String key, Endpoint endpoint) {
    endpoint
        .unreachableReason()
        .ifPresent(
            reason -> {
              throw new IllegalArgumentException(
                  "kringle." + key + " has " + endpoint + ": " + reason);
            });
  }

  private static void requireTime(String key, Duration value) {
    SettingRules.requireTime(KnownSettings.ROOT + "." + key, value);
  }

  /** The defaults. */
  public static NodeConfig defaults() {
    return read(KnownSettings.read().defaults());
  }

  /**
   * Reads settings as an application's node does, which asks no environment.
   *
   * @param file HOCON with an object {@code kringle}
   * @param overrides settings by their name below {@code kringle}, which win over the file
   * @throws IllegalArgumentException if the file cannot be read, or a setting is unknown or out of
   *     range; the message is one line and names it
   */
  public static NodeConfig load(Optional<Path> file, Map<String, ?> overrides) {
    return NodeSettings.read(
            new NodeSettings.Sources("the builder", overrides, Map.of(), file, Map.of()))
        .config();
  }

  static NodeConfig read(Config config) {
    SettingsReader reader = new SettingsReader(config);
    return new NodeConfig(
        endpoint("listen", config.getString("listen")),
        text(config, "advertise").map(text -> endpoint("advertise", text)),
        config.getStringList("seeds").stream().map(text -> endpoint("seeds", text)).toList(),
        text(config, "data").map(NodeConfig::path),
        text(config, "http").map(text -> endpoint("http", text)),
        text(config, "id").map(NodeConfig::id),
        config.getInt("expect"),
        config.getBoolean("may-start-ring"),
        config.getInt("replicas"),
        durability(config.getString("durability")),
        config.getDuration("start-timeout"),
        config.getDuration("stop-timeout"),
        config.getDuration("keep-place"),
        config.getInt("restarts"),
        config.getDuration("restart-window"),
        config.getInt("max-calls"),
        reader.read("transport.", TransportConfig.class),
        reader.read("handlers.", Handlers.class),
        reader.read("capacity.", Capacity.Settings.class),
        security(config),
        reader.read("store.", Storage.class),
        reader.read("http-gateway.", GatewaySettings.class),
        StackConfig.read(reader));
  }

  private static Security security(Config config) {
    return new Security(
        text(config, "security.mode").map(NodeConfig::mode),
        config.getInt("security.id-work"),
        text(config, "security.certificate"),
        text(config, "security.key"),
        text(config, "security.issuers"));
  }

  private static PeerAuthenticator.Mode mode(String name) {
    try {
      return PeerAuthenticator.Mode.valueOf(name.toUpperCase(Locale.ROOT));
    } catch (IllegalArgumentException unknown) {
      throw new IllegalArgumentException(
          "kringle.security.mode is open, prefer, require or public, not '" + name + "'", unknown);
    }
  }

  private static Optional<String> text(Config config, String key) {
    return Optional.of(config.getString(key)).filter(text -> !text.isBlank());
  }

  private static Endpoint endpoint(String key, String text) {
    try {
      return Endpoint.parse(text);
    } catch (IllegalArgumentException malformed) {
      throw new IllegalArgumentException(
          "kringle." + key + ": " + malformed.getMessage(), malformed);
    }
  }

  private static Path path(String text) {
    try {
      return Path.of(text);
    } catch (InvalidPathException unmappable) {
      throw new IllegalArgumentException(
          "kringle.data is not the name of a directory: '"
              + text
              + "'; one that is not ASCII needs a UTF-8 locale",
          unmappable);
    }
  }

  private static Id id(String hex) {
    try {
      return Id.ofHex(hex);
    } catch (IllegalArgumentException malformed) {
      throw new IllegalArgumentException(
          "kringle.id is not '" + hex + "': " + malformed.getMessage(), malformed);
    }
  }

  private static Durability durability(String name) {
    try {
      return Durability.valueOf(name.toUpperCase(Locale.ROOT));
    } catch (IllegalArgumentException unknown) {
      throw new IllegalArgumentException(
          "kringle.durability is memory, os or fsync, not '" + name + "'", unknown);
    }
  }
}
