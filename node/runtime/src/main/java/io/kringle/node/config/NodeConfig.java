package io.kringle.node.config;

import com.typesafe.config.Config;
import io.kringle.Durability;
import io.kringle.OnStop;
import io.kringle.common.Ranges;
import io.kringle.common.SettingRules;
import io.kringle.common.settings.SettingsReader;
import io.kringle.node.spi.RequestLimits;
import io.kringle.node.spi.admission.Capacity;
import io.kringle.replication.ReplicationConfig;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.spi.Frontend;
import io.kringle.spi.GatewaySettings;
import io.kringle.storage.StorageProvider;
import io.kringle.transport.dns.LocalAddresses;
import io.kringle.transport.identity.PeerAuthenticator;
import io.kringle.transport.identity.ProofOfWork;
import io.kringle.transport.tcp.TransportConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.function.Function;

/**
 * The validated settings of a node. Each component is the setting of the same name, which {@code
 * reference.conf} describes. {@link NodeSettings} merges the sources of the settings.
 *
 * @param storage the settings below {@code store} that concern the storage engine
 * @param frontends the settings that front ends declare
 * @param layers the settings of the protocol layers, before {@link StackConfig#of} applies the
 *     node-wide settings to them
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
    boolean client,
    int replicas,
    Durability durability,
    Duration startTimeout,
    Duration stopTimeout,
    Optional<OnStop> onStop,
    Optional<Path> leaveMarker,
    Duration keepPlace,
    int restarts,
    Duration restartWindow,
    int maxCalls,
    TransportConfig transport,
    HandlerLimits handlers,
    Capacity.Settings capacity,
    Security security,
    Logging log,
    Storage storage,
    GatewaySettings gateway,
    List<Record> frontends,
    StackConfig layers) {
  private static final Duration MIN_ABSENCE = Duration.ofSeconds(1);
  private static final Duration MAX_DEPARTURE = Duration.ofSeconds(5);

  /** The upper bound of {@code store.max-value}, in bytes. */
  public static final int MAX_VALUE_BYTES = RequestLimits.MAX_VALUE_BYTES;

  /** Validates the ranges and copies the lists. */
  public NodeConfig {
    seeds = List.copyOf(seeds);
    frontends = List.copyOf(frontends);
    Ranges.within(KnownSettings.ROOT + ".replicas", replicas, 1, ReplicationConfig.MAX_REPLICAS);
    requireSeeds(seeds, expect, mayStartRing && !client, advertise.orElse(listen));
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
    if (!client && advertise.isEmpty() && listen.isWildcard()) {
      throw new IllegalArgumentException(
          ("kringle.listen is the wildcard address %s, which other nodes cannot connect to: set"
                  + " kringle.advertise (--advertise HOST:PORT). It has a default only with a fixed"
                  + " port on a machine with one address; this one has %s")
              .formatted(listen, LocalAddresses.external()));
    }
    require(
        !client || !security.mode().equals(Optional.of(PeerAuthenticator.Mode.PUBLIC)),
        "client",
        "must be false in a public ring, whose defences protect only members",
        client);
    if (!client && storageProvider(storage, data).isPersistent() && data.isEmpty()) {
      throw new IllegalArgumentException(
          "the storage engine %s (kringle.store.engine) needs a directory: set kringle.data"
              .formatted(storage.engine().orElseThrow()));
    }
    if (!client && security.issuers().isPresent() && security.certificate().isEmpty()) {
      throw new IllegalArgumentException(
          "kringle.security.issuers is set on a member without a certificate: to use an access"
              + " token, set kringle.client (--client); to use your own authority, also set"
              + " kringle.security.certificate and kringle.security.key");
    }
    advertise.ifPresent(endpoint -> requireReachable("advertise", endpoint));
    seeds.forEach(endpoint -> requireReachable("seeds", endpoint));
  }

  /** Returns the same settings for a client. */
  public NodeConfig asClient() {
    return new NodeConfig(
        listen,
        advertise,
        seeds,
        data,
        http,
        id,
        expect,
        mayStartRing,
        true,
        replicas,
        durability,
        startTimeout,
        stopTimeout,
        onStop,
        leaveMarker,
        keepPlace,
        restarts,
        restartWindow,
        maxCalls,
        transport,
        handlers,
        capacity,
        security,
        log,
        storage,
        gateway,
        frontends,
        layers);
  }

  /** Returns whether records survive a restart. */
  public boolean persistsRecords() {
    return !client
        && data.isPresent()
        && durability != Durability.MEMORY
        && storageProvider().isPersistent();
  }

  /** Returns {@code on-stop}, or its default: only records that outlive the node keep a place. */
  public OnStop stopMode() {
    return onStop.orElse(persistsRecords() ? OnStop.KEEP_PLACE : OnStop.LEAVE);
  }

  /** Returns the timeout for the last messages of a stop, after the data is handed over. */
  public Duration departureTimeout() {
    return stopTimeout.compareTo(MAX_DEPARTURE) < 0 ? stopTimeout : MAX_DEPARTURE;
  }

  /** Returns the limits of gateway requests and key lookups: a feature's, or else the widest. */
  public RequestLimits requestLimits() {
    record Widest(int maxValueBytes, Duration timeout) implements RequestLimits {}
    return layers
        .features()
        .find(RequestLimits.class)
        .orElse(new Widest(MAX_VALUE_BYTES, gateway.timeout()));
  }

  public StorageProvider storageProvider() {
    return storageProvider(storage, data);
  }

  private static StorageProvider storageProvider(Storage storage, Optional<Path> data) {
    if (StorageProvider.installed().isEmpty()) {
      throw Artifacts.missingStorage(data.isPresent());
    }
    String fallback = data.isPresent() ? "rocksdb" : "memory";
    return parse("store.engine: %2$s", storage.engine().orElse(fallback), StorageProvider::named);
  }

  /** The maximum concurrency of a handler that states none. */
  public record HandlerLimits(int threads) {
    public HandlerLimits {
      SettingRules.requirePositive("threads", threads);
    }
  }

  /** The settings below {@code kringle.security}. An empty mode is derived at startup. */
  public record Security(
      Optional<PeerAuthenticator.Mode> mode,
      int idWork,
      Optional<Path> credential,
      Optional<String> certificate,
      Optional<String> key,
      Optional<String> issuers,
      TokenSettings token) {
    /** Validates the range, and that a certificate has its key and issuers. */
    public Security {
      Ranges.within(KnownSettings.ROOT + ".security.id-work", idWork, 0, ProofOfWork.MAX_BITS);
      SettingRules.require(
          credential.isEmpty() || certificate.isEmpty(),
          KnownSettings.ROOT + ".security.credential",
          "must not be set together with certificate",
          credential.map(Path::toString).orElse(""));
      SettingRules.require(
          certificate.isPresent() == key.isPresent()
              && (certificate.isEmpty() || issuers.isPresent()),
          KnownSettings.ROOT + ".security.certificate",
          "must be set together with key and issuers",
          certificate.orElse(""));
    }
  }

  /**
   * The settings below {@code kringle.log}, which only the command {@code kringle node} applies.
   */
  public record Logging(String level, String format) {
    /** Accepts both values in any case, and converts them to lower case. */
    public Logging {
      level = level.toLowerCase(Locale.ROOT);
      format = format.toLowerCase(Locale.ROOT);
      require(
          level.matches("error|warn|info|debug"),
          "log.level",
          "must be error, warn, info or debug",
          level);
      require(format.matches("text|json"), "log.format", "must be text or json", format);
    }
  }

  /**
   * The settings of the storage engine, below {@code kringle.store}.
   *
   * @param engineSettings the settings that the engines on the class path declare
   */
  public record Storage(
      long reserveBytes,
      double memoryShare,
      Optional<String> engine,
      boolean acceptDamage,
      List<Record> engineSettings) {
    private static final double MAX_MEMORY_SHARE = 0.8;

    public Storage {
      engineSettings = List.copyOf(engineSettings);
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

  private static void requireSeeds(
      List<Endpoint> seeds, int expect, boolean mayStartRing, Endpoint self) {
    boolean hasName = seeds.stream().anyMatch(seed -> seed.isName() && !seed.equals(self));
    require(
        expect == 0 || (expect > seeds.size() / 2 && (expect <= seeds.size() || hasName)),
        "expect",
        "must be 0, or more than half of the "
            + seeds.size()
            + " seeds and, unless one is a name for several nodes, not more than all of them",
        expect);
    require(
        !mayStartRing || !hasName || expect > 0,
        "may-start-ring",
        "must be false if a seed is a host name: while the name is late, each node would start its"
            + " own ring. Set kringle.expect instead",
        mayStartRing);
  }

  /** Returns the address of a member that listens on all of them, if it has just one, as a pod. */
  private static Optional<Endpoint> onlyAddress(Endpoint listen, boolean isClient) {
    boolean isNeeded = listen.isWildcard() && listen.port() != 0 && !isClient;
    List<String> hosts = isNeeded ? LocalAddresses.external() : List.of();
    return hosts.size() == 1
        ? Optional.of(new Endpoint(hosts.get(0), listen.port()))
        : Optional.empty();
  }

  private static void requireReachable(String key, Endpoint endpoint) {
    endpoint
        .unreachableReason()
        .ifPresent(reason -> {
          throw new IllegalArgumentException("kringle." + key + " has " + endpoint + ": " + reason);
        });
  }

  private static void requireTime(String key, Duration value) {
    SettingRules.requireTime(KnownSettings.ROOT + "." + key, value);
  }

  /** Returns the default settings. */
  public static NodeConfig defaults() {
    return read(KnownSettings.read().defaults());
  }

  /**
   * Reads settings like an embedded node, which ignores the environment.
   *
   * @param file HOCON with an object {@code kringle}
   * @param overrides settings by their name below {@code kringle}, which override the file
   * @throws IllegalArgumentException if the file is unreadable, or a setting is unknown or invalid;
   *     the message is one line and names it
   */
  public static NodeConfig load(Optional<Path> file, Map<String, ?> overrides) {
    return NodeSettings.read(
            new NodeSettings.Sources("the builder", overrides, Map.of(), file, Map.of()))
        .config();
  }

  static NodeConfig read(Config config) {
    SettingsReader reader = new SettingsReader(config);
    Endpoint listen = endpoint("listen", config.getString("listen"));
    return new NodeConfig(
        listen,
        text(config, "advertise")
            .map(text -> endpoint("advertise", text))
            .or(() -> onlyAddress(listen, config.getBoolean("client"))),
        config.getStringList("seeds").stream().map(text -> endpoint("seeds", text)).toList(),
        text(config, "data").map(text -> path("data", text)),
        text(config, "http").map(text -> endpoint("http", text)),
        text(config, "id").map(NodeConfig::id),
        config.getInt("expect"),
        config.getBoolean("may-start-ring"),
        config.getBoolean("client"),
        config.getInt("replicas"),
        choice(
            "durability must be memory, os or fsync",
            config.getString("durability"),
            Durability.class),
        config.getDuration("start-timeout"),
        config.getDuration("stop-timeout"),
        text(config, "on-stop")
            .map(text -> choice("on-stop must be leave or keep-place", text, OnStop.class)),
        text(config, "leave-marker").map(text -> path("leave-marker", text)),
        config.getDuration("keep-place"),
        config.getInt("restarts"),
        config.getDuration("restart-window"),
        config.getInt("max-calls"),
        reader.read("transport.", TransportConfig.class),
        reader.read("handlers.", HandlerLimits.class),
        reader.read("capacity.", Capacity.Settings.class),
        security(config),
        new Logging(config.getString("log.level"), config.getString("log.format")),
        reader.read("store.", Storage.class, other -> engineSettings(reader)),
        reader.read("http-gateway.", GatewaySettings.class),
        frontends(reader),
        StackConfig.read(reader));
  }

  private static List<Record> engineSettings(SettingsReader reader) {
    List<Record> all = new ArrayList<>();
    for (StorageProvider engine : StorageProvider.installed()) {
      engine
          .settings()
          .ifPresent(type -> all.add(reader.read("store." + engine.name() + ".", type)));
    }
    return all;
  }

  private static List<Record> frontends(SettingsReader reader) {
    List<Record> all = new ArrayList<>();
    for (Frontend frontend : ServiceLoader.load(Frontend.class, Frontend.class.getClassLoader())) {
      frontend.settings().ifPresent(type -> all.add(reader.read(frontend.name() + ".", type)));
    }
    return all;
  }

  private static Security security(Config config) {
    String modeRule = "security.mode must be open, prefer, require or public";
    return new Security(
        text(config, "security.mode")
            .map(text -> choice(modeRule, text, PeerAuthenticator.Mode.class)),
        config.getInt("security.id-work"),
        text(config, "security.credential").map(text -> path("security.credential", text)),
        text(config, "security.certificate"),
        text(config, "security.key"),
        text(config, "security.issuers"),
        TokenSettings.read(config));
  }

  private static Optional<String> text(Config config, String key) {
    return Optional.of(config.getString(key)).filter(text -> !text.isBlank());
  }

  private static Endpoint endpoint(String key, String text) {
    return parse(key + ": %2$s", text, Endpoint::parse);
  }

  private static Path path(String key, String text) {
    return parse(
        key + " is not a valid path: '%s'; a non-ASCII path needs a UTF-8 locale", text, Path::of);
  }

  private static Id id(String hex) {
    return parse("id is invalid, was '%s': %s", hex, Id::ofHex);
  }

  private static <E extends Enum<E>> E choice(String rule, String name, Class<E> type) {
    return parse(
        rule + ", was '%s'",
        name,
        text -> Enum.valueOf(type, text.toUpperCase(Locale.ROOT).replace('-', '_')));
  }

  /** Parses a value. The format {@code error} receives the value and the parser's message. */
  private static <T> T parse(String error, String text, Function<String, T> parser) {
    try {
      return parser.apply(text);
    } catch (IllegalArgumentException invalid) {
      throw new IllegalArgumentException(
          "kringle." + error.formatted(text, invalid.getMessage()), invalid);
    }
  }
}
