package io.kringle.bench;

import io.kringle.Kringle;
import io.kringle.KringleBuilder;
import io.kringle.KringleException;
import io.kringle.NodeInfo;
import io.kringle.bench.measure.Load;
import io.kringle.bench.measure.Measured;
import io.kringle.common.io.FileTrees;
import io.kringle.testkit.Pause;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Runs a benchmark's ring: one node in this process, the others in child processes, and three
 * replicas of all data. Node ids are evenly spaced, so every run divides the keys alike.
 */
final class BenchRing implements AutoCloseable {
  static final int COPIES = 3;
  private static final int SAMPLES = 64;
  static final Duration SETTLE = Duration.ofMinutes(2);

  /** Long, because each poll locates many keys and must not disturb the measurement. */
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

  private static final String ZEROS = "0".repeat(38);

  private final NodeRole role;
  private final String durability;
  private final int slots;
  private final String security;
  private final List<String> settings;
  private final Path directory;
  private final Kringle node;
  private final List<Other> others = new ArrayList<>();

  /** A node in a child process. */
  record Other(int slot, OtherProcess process) {
    String id() {
      return process.firstLine();
    }

    boolean leads(NodeInfo.Replica arc) {
      return arc.leader().filter(id()::equals).isPresent();
    }
  }

  /**
   * Starts {@code nodes} nodes in the first of {@code slots} slots, and waits until every arc is
   * fully replicated. Only children get the role.
   *
   * @param settings of all nodes, each as {@code name=value}
   */
  BenchRing(
      NodeRole role, String durability, int nodes, int slots, String security, String... settings)
      throws IOException, InterruptedException {
    this.role = role;
    this.durability = durability.toLowerCase(Locale.ROOT);
    this.slots = slots;
    this.security = security;
    this.settings = List.of(settings);
    this.directory = Files.createTempDirectory("kringle-bench");
    this.node = builder(settingsOf(0)).startAndWait();
    boolean isReady = false;
    try {
      for (int slot = 1; slot < nodes; slot++) {
        add(slot);
      }
      awaitReplicated();
      isReady = true;
    } finally {
      if (!isReady) {
        close();
      }
    }
  }

  static BenchRing ofThree(NodeRole role, String durability, String... settings)
      throws IOException, InterruptedException {
    return new BenchRing(role, durability, COPIES, COPIES, "open", settings);
  }

  private List<String> settingsOf(int slot) {
    List<String> all = new ArrayList<>(settings);
    all.add("durability=" + durability);
    all.add("security.mode=" + security);
    all.add(String.format(Locale.ROOT, "id=%02x", (2 * slot + 1) * 128 / slots) + ZEROS);
    if (PrivateName.isInstalled()) {
      all.addAll(PrivateName.settings());
    }
    if (!durability.equals("memory")) {
      all.add("data=" + directory.resolve("node-" + slot));
    }
    return all;
  }

  static KringleBuilder builder(List<String> settings) {
    KringleBuilder builder = Kringle.builder().replicas(COPIES);
    for (String setting : settings) {
      String[] parts = setting.split("=", 2);
      builder.set(parts[0], parts[1]);
    }
    return builder;
  }

  /** Starts another node and waits until it has joined. Its records arrive later. */
  Other add(int slot) throws IOException {
    List<String> arguments = new ArrayList<>(List.of(role.name(), node.endpoint()));
    arguments.addAll(settingsOf(slot));
    String[] words = arguments.toArray(String[]::new);
    Other other = new Other(slot, new OtherProcess("io.kringle.bench.BenchNode", words));
    others.add(other);
    return other;
  }

  /** Starts a killed node again, and waits until it leads an arc. */
  void restart(Other killed) throws IOException, InterruptedException {
    Other restarted = add(killed.slot());
    await(sample -> sample.stream().anyMatch(restarted::leads), SETTLE);
  }

  void kill(Other other) throws InterruptedException {
    others.remove(other);
    other.process().kill();
  }

  /** Shuts a node down gracefully and deletes its data. */
  void remove(Other other) throws IOException {
    others.remove(other);
    other.process().close();
    FileTrees.delete(directory.resolve("node-" + other.slot()));
  }

  Path directory() {
    return directory;
  }

  Kringle node() {
    return node;
  }

  List<Other> others() {
    return List.copyOf(others);
  }

  /** Starts a client node in this process. */
  Kringle startClient() {
    return startClient(node.endpoint());
  }

  Kringle startClient(String seed) {
    return Kringle.builder().client().set("security.mode", security).seeds(seed).startAndWait();
  }

  List<String> ids() {
    return Stream.concat(Stream.of(node.id()), others.stream().map(Other::id)).toList();
  }

  NodeInfo.Replica locate(String key) {
    return node.locate(key).await().replica();
  }

  /** Returns the first keys whose replica group, behind a prefix, meets a condition. */
  List<String> keys(String prefix, int count, Predicate<NodeInfo.Replica> condition) {
    return Stream.iterate(0, number -> number + 1)
        .map(number -> "key-" + number)
        .filter(key -> condition.test(locate(prefix + key)))
        .limit(count)
        .toList();
  }

  Measured drive(int inFlight, Duration length, Supplier<CompletionStage<?>> operation)
      throws InterruptedException {
    return drive(node, inFlight, length, operation);
  }

  /**
   * Runs a closed loop on a node's event loop, where the responses arrive, and throws if an
   * operation fails.
   */
  static Measured drive(
      Kringle node, int inFlight, Duration length, Supplier<CompletionStage<?>> operation)
      throws InterruptedException {
    CompletionStage<?> onLoop = node.describe().onLoop();
    return Load.closedLoop(inFlight, length, onLoop::thenRun, operation).requireSuccess();
  }

  /** Returns the sum of a node's metrics whose lines have a prefix. */
  static long metric(Kringle node, String prefix) {
    return node.metrics()
        .await()
        .lines()
        .filter(line -> line.startsWith(prefix))
        .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' '))))
        .sum();
  }

  void awaitReplicated() throws InterruptedException {
    await(sample -> true, SETTLE);
  }

  /** Returns the replica groups of the sample keys, up to the first lookup that fails. */
  List<NodeInfo.Replica> sample() {
    List<NodeInfo.Replica> replicas = new ArrayList<>();
    for (int i = 0; i < SAMPLES; i++) {
      try {
        replicas.add(locate("sample-" + i));
      } catch (KringleException notNow) {
        return replicas;
      }
    }
    return replicas;
  }

  /** Waits until every arc is fully replicated and the sample meets a condition. */
  void await(Predicate<List<NodeInfo.Replica>> more, Duration limit) throws InterruptedException {
    long begin = System.nanoTime();
    while (true) {
      List<NodeInfo.Replica> sample = sample();
      if (sample.size() == SAMPLES
          && more.test(sample)
          && sample.stream().allMatch(this::isReplicated)) {
        return;
      }
      if (System.nanoTime() - begin > limit.toNanos()) {
        throw new IllegalStateException("the ring is not fully replicated after " + limit);
      }
      Pause.of(POLL_INTERVAL);
    }
  }

  private boolean isReplicated(NodeInfo.Replica replica) {
    return replica.members().size() == COPIES && replica.learners().isEmpty();
  }

  @Override
  public void close() throws IOException {
    for (Other other : others) {
      other.process().close();
    }
    node.close();
    FileTrees.delete(directory);
  }
}
