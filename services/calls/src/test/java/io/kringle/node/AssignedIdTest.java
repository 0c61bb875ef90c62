package io.kringle.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.KringleBuilder;
import io.kringle.node.files.NodeKeyFile;
import io.kringle.ring.Id;
import io.kringle.ring.placement.EvenIds;
import io.kringle.testkit.Await;
import io.kringle.testkit.FreeAddresses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real nodes of an open ring obtain their ids from the ring. */
@Tag("long")
final class AssignedIdTest {
  private final List<Kringle> nodes = new ArrayList<>();

  @TempDir Path data;

  @AfterEach
  void closeAll() {
    nodes.forEach(Kringle::stop);
    nodes.forEach(node -> Await.join(node.ended()));
  }

  private Kringle started(CompletionStage<Kringle> starting) {
    Kringle node = Await.join(starting);
    nodes.add(node);
    return node;
  }

  private void assertEven(List<Kringle> ring) {
    double[] shares =
        EvenIds.ledShares(ring.stream().map(node -> Id.ofHex(node.id())).sorted().toList());
    assertThat(Arrays.stream(shares)).allMatch(share -> Math.abs(share * ring.size() - 1) < 0.01);
  }

  @Test
  void nodesThatStartBeforeTheirSeedGetIdsAndKeepTheirHandlers() {
    String seed = FreeAddresses.one();
    List<CompletionStage<Kringle>> early = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      CompletableFuture<Boolean> prepared = new CompletableFuture<>();
      early.add(
          Kringle.builder()
              .seeds(seed)
              .beforeJoin(node -> {
                node.services().service("echo").handle((request, context) -> request);
                prepared.complete(true);
              })
              .start());
      Await.join(prepared);
    }
    Kringle first = started(Kringle.builder().listen(seed).start());

    for (Kringle node : early.stream().map(this::started).toList()) {
      assertThat(first.services().askId(node.id(), "echo", new byte[3], Await.LIMIT).await())
          .hasSize(3);
    }
    assertEven(nodes);
  }

  @Test
  void foundersAreEvenlySpaced() {
    List<String> seeds = FreeAddresses.of(3);
    seeds.stream()
        .map(at ->
            Kringle.builder()
                .listen(at)
                .seeds(seeds.toArray(String[]::new))
                .set("expect", 3)
                .start())
        .toList()
        .forEach(this::started);

    assertEven(nodes);
  }

  @Test
  void anIdLastsUntilItsNodeLeaves() throws IOException {
    Kringle first = started(Kringle.builder().replicas(1).start());
    KringleBuilder second = Kringle.builder().replicas(1).data(data).seeds(first.endpoint());
    Kringle before = started(second.start());
    assertEven(nodes);
    assertThat(EvenIds.haveSameKey(Id.ofHex(before.id()), NodeKeyFile.readOrCreate(data).id()))
        .isTrue();
    before.close();
    Kringle restarted = started(second.start());
    assertThat(restarted.id()).isEqualTo(before.id());

    restarted.leave().await();
    // The stop does not wait until the other node has heard of it.
    Await.await().until(() -> first.members().list().await().members().size() == 1);
    Files.delete(data.resolve("left.txt"));
    started(Kringle.builder().replicas(1).seeds(first.endpoint()).start());
    Id again = Id.ofHex(started(second.start()).id());
    assertThat(again.distanceTo(Id.ofHex(before.id())).fraction()).isBetween(0.24, 0.26);
  }
}
