package io.kringle.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Finding;
import io.kringle.Health;
import io.kringle.Kringle;
import io.kringle.blobs.messages.BlobId;
import io.kringle.blobs.runtime.MemoryEngine;
import io.kringle.http.model.RingJson;
import io.kringle.testing.SimulatedRing;
import io.kringle.testing.SimulatedRingBuilder;
import io.kringle.testkit.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A simulated ring in which a test causes one finding, and then removes the cause. */
final class Incident implements AutoCloseable {
  private static final Duration SOON = Duration.ofSeconds(30);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
  private static final Duration QUIET = Duration.ofSeconds(15);

  /** Shorter than the detection of a failure, so that a silent member makes the list partial. */
  private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(1);

  final Simulation simulation = new Simulation(1, message -> message);
  SimulatedRing<Kringle> ring;

  private final Finding finding;
  private final Map<String, MemoryEngine.Disk> blobDisks = new HashMap<>();
  private boolean hasAppeared;
  private boolean hasEnded;

  Incident(Finding finding) {
    this.finding = finding;
  }

  SimulatedRing<Kringle> start(int nodes) {
    return start(SimulatedRing.builder().nodes(nodes));
  }

  SimulatedRing<Kringle> start(SimulatedRingBuilder<Kringle> builder) {
    ring = builder.beforeMemberJoin(this::installBlobs).startIn(simulation);
    ring.run(QUIET);
    return ring;
  }

  private void installBlobs(Kringle node) {
    MemoryEngine.install(
        node,
        blobDisks.computeIfAbsent(node.id(), id -> new MemoryEngine.Disk()),
        Duration.ofSeconds(1),
        other ->
            running()
                .filter(each -> each.id().equals(other))
                .findAny()
                .map(up -> blobDisks.get(other)));
  }

  private Stream<Kringle> running() {
    return IntStream.range(0, ring.size()).filter(ring::isUp).mapToObj(ring::node);
  }

  /** Returns the number of the last member that has a durable copy of a blob. */
  int holderOf(String blob) {
    return IntStream.range(0, ring.size())
        .filter(node -> blobDisks.get(ring.node(node).id()).hasDurable(new BlobId(blob)))
        .max()
        .orElseThrow();
  }

  /** Starts a client, and returns it once it has joined. */
  Kringle client() {
    return ring.joined(ring.addClient()).await();
  }

  /** Waits until the finding is reported. */
  void appears() {
    List<String> lines = await(Duration.ofMinutes(2), all -> !own(all).isEmpty());
    assertThat(own(lines)).as("%s among %s", finding, lines).isNotEmpty();
    hasAppeared = true;
    hasEnded = false;
  }

  /** Waits until the finding has ended, and checks that it does not return. */
  void ends() {
    endsWithin(SOON);
  }

  void endsWithin(Duration limit) {
    assertThat(own(await(limit, all -> own(all).isEmpty()))).as("after %s", limit).isEmpty();
    ring.run(QUIET);
    assertThat(own(lines())).as("a while after its end").isEmpty();
    hasEnded = hasAppeared;
  }

  /** A problem can hide other findings, so the end of a finding counts only without any. */
  void assertOver() {
    assertThat(hasEnded).as("the finding has appeared and ended").isTrue();
    assertThat(status().problems()).isEmpty();
  }

  private List<String> await(Duration limit, Predicate<List<String>> isDone) {
    Duration deadline = ring.now().plus(limit);
    List<String> lines = lines();
    while (!isDone.test(lines) && ring.now().compareTo(deadline) < 0) {
      ring.run(POLL_INTERVAL);
      lines = lines();
    }
    return lines;
  }

  private List<String> own(List<String> lines) {
    return lines.stream().filter(line -> Finding.of(line).equals(Optional.of(finding))).toList();
  }

  /** Returns what each node reports, and what the status adds. */
  private List<String> lines() {
    List<String> lines = new ArrayList<>();
    for (Kringle node : running().toList()) {
      Health own = node.health().await();
      List.of(own.problems(), own.risks(), own.actions(), own.warnings()).forEach(lines::addAll);
    }
    if (running().findFirst().orElseThrow().members().self().state().isServing()) {
      RingStatus all = status();
      List.of(all.problems(), all.risks(), all.actions(), all.warnings(), all.hints())
          .forEach(lines::addAll);
    }
    return lines;
  }

  private RingStatus status() {
    Kringle first = running().findFirst().orElseThrow();
    return RingStatus.of(
        RingPages.join(
            after -> RingJson.Ring.of(first.members().page(after, 100, STATUS_TIMEOUT).await())));
  }

  @Override
  public void close() {
    if (ring != null) {
      ring.close();
    }
  }
}
