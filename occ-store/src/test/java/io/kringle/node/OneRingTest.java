package io.kringle.node;

import static io.kringle.testkit.Await.join;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.KringleBuilder;
import io.kringle.testkit.Await;
import io.kringle.testkit.FreeAddresses;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Real nodes that start at the same moment and name each other. */
@Tag("long")
class OneRingTest {
  private final List<Kringle> nodes = new ArrayList<>();

  @AfterEach
  void closeAll() {
    nodes.forEach(Kringle::close);
  }

  private static KringleBuilder at(String address, List<String> seeds) {
    return Kringle.builder()
        .listen(address)
        .seeds(seeds.toArray(String[]::new))
        .set("start-timeout", "2s")
        .set("ring.partition-healing", "200ms");
  }

  private void startTogether(List<KringleBuilder> builders) {
    List<CompletableFuture<Kringle>> starting =
        builders.stream().map(each -> each.start().toCompletableFuture()).toList();
    starting.forEach(each -> nodes.add(join(each)));
  }

  /** Empty while a node is on its way from one ring to another. */
  private static Optional<String> ring(Kringle node) {
    return join(node.describe()).ringId();
  }

  private void awaitOneRing() {
    // A node that changes its ring restarts, which fails the calls in flight.
    Await.await()
        .ignoreException(CompletionException.class)
        .untilAsserted(() -> {
          assertThat(nodes.stream().map(OneRingTest::ring).distinct())
              .singleElement()
              .matches(Optional::isPresent);
          for (Kringle node : nodes) {
            assertThat(join(node.members().list(Await.LIMIT)).reports()).hasSize(nodes.size());
            assertThat(join(node.health()).problems()).isEmpty();
          }
        });
    Kringle last = nodes.getLast();
    assertThat(join(nodes.get(0).store().putIfAbsent("one ring", "yes")).written()).isTrue();
    assertThat(join(last.store().get("one ring")).text()).contains("yes");
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void nodesThatMayStartARingAndStartTogetherBecomeOneRing(int count) {
    List<String> addresses = FreeAddresses.of(count);
    startTogether(addresses.stream().map(each -> at(each, addresses).mayStartRing()).toList());

    awaitOneRing();
  }

  @Test
  void ringWithDataPrevailsOverEmptyRing() {
    List<String> addresses = FreeAddresses.of(2);
    Kringle first = join(at(addresses.get(0), addresses).mayStartRing().start());
    nodes.add(first);
    Optional<String> kept = ring(first);
    join(first.store().put("key", "value"));
    Kringle second =
        join(at(addresses.get(1), List.of("127.0.0.1:1", addresses.get(0))).mayStartRing().start());
    nodes.add(second);

    awaitOneRing();

    assertThat(ring(second)).isEqualTo(kept);
    assertThat(join(second.store().get("key")).text()).contains("value");
  }

  @Test
  void twoRingsWithDataStaySeparateAndReportProblem(@TempDir Path data) {
    List<String> addresses = FreeAddresses.of(2);
    try (Kringle elsewhere = Kringle.builder().data(data).startAndWait()) {
      join(elsewhere.store().put("key", "late"));
    }
    Kringle early = join(at(addresses.get(0), List.of(addresses.get(1))).mayStartRing().start());
    nodes.add(early);
    join(early.store().put("key", "early"));
    Kringle late = Kringle.builder().listen(addresses.get(1)).data(data).startAndWait();
    nodes.add(late);

    Await.await()
        .untilAsserted(() ->
            assertThat(join(early.health()).problems())
                .anyMatch(line ->
                    line.contains(ring(early).orElseThrow())
                        && line.contains(ring(late).orElseThrow())));
    assertThat(ring(early)).isNotEqualTo(ring(late));
    assertThat(join(early.store().get("key")).text()).contains("early");
    assertThat(join(late.store().get("key")).text()).contains("late");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3, 5})
  void nodesThatExpectEachOtherStartOneRing(int count) {
    List<String> addresses = FreeAddresses.of(count);
    startTogether(
        addresses.stream()
            .map(each -> at(each, addresses).expect(count).set("start-timeout", "60s"))
            .toList());

    awaitOneRing();
  }

  @Test
  void aMajorityOfTheSeedsIsEnoughAndTheOthersFollow() {
    List<String> addresses = FreeAddresses.of(3);
    List<KringleBuilder> builders =
        addresses.stream()
            .map(each -> at(each, addresses).expect(2).set("start-timeout", "60s"))
            .toList();
    startTogether(builders.subList(0, 2));
    startTogether(builders.subList(2, 3));

    awaitOneRing();
  }

  @Test
  void withoutEnoughNodesTheErrorNamesTheMissing() {
    List<String> addresses = FreeAddresses.of(2);
    CompletableFuture<Kringle> lonely =
        at(addresses.get(0), addresses).expect(2).start().toCompletableFuture();

    assertThat(lonely)
        .failsWithin(Await.LIMIT)
        .withThrowableThat()
        .withMessageContaining("1 of 2 expected nodes")
        .withMessageContaining("no response from [" + addresses.get(1) + "]");
  }
}
