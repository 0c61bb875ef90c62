package io.kringle.blobs.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.BlobInfo;
import io.kringle.BlobOptions;
import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.blobs.messages.BlobId;
import io.kringle.testing.SimulatedRing;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Puts in a ring of three, of which one node is restarted or down. */
@Tag("long")
class PutsDuringRestartsTest extends BlobRing {
  private static final BlobOptions THREE = BlobOptions.DEFAULT.copies(3);

  private final List<KringleFuture<BlobInfo>> puts = new ArrayList<>();

  private void putFor(int seconds, int origin, BlobOptions options) {
    for (int tick = 0; tick < seconds; tick++) {
      puts.add(at(origin).put(Path.of("blob" + puts.size()), options));
      run(1);
    }
  }

  /** Restarts a member gracefully while a client puts blobs. */
  private void restartDuringPuts(int secondsDown, BlobOptions options) {
    int client = ring.addClient();
    get(ring.joined(client));
    putFor(3, client, options);
    KringleFuture<Void> stop = ring.stop(1);
    putFor(secondsDown, client, options);
    get(stop);
    ring.restart(1);
    putFor(5, client, options);
  }

  @ParameterizedTest
  @ValueSource(strings = {"keep-place", "leave"})
  void aGracefulRestartFailsNoPutAndTheResultsShowTheMissingCopy(String onStop) {
    start(SimulatedRing.builder().nodes(3).seed(1).set("on-stop", onStop));
    restartDuringPuts(20, BlobOptions.DEFAULT);

    List<BlobInfo> blobs = puts.stream().map(this::get).toList();
    assertThat(blobs).extracting(BlobInfo::wantedCopies).containsOnly(3);
    assertThat(blobs).extracting(BlobInfo::copies).containsOnly(2, 3);
    assertThat(blobs.getLast().copies()).isEqualTo(3);
    ring.await(
        () -> blobs.stream().allMatch(blob -> holders(new BlobId(blob.id())).size() == 3), LIMIT);
  }

  @Test
  void putsThatFailForTheirNamedCopiesLeaveNoCopyBehind() {
    start(3, 2);
    restartDuringPuts(25, THREE);
    run(60);

    List<BlobId> failed =
        IntStream.range(0, puts.size())
            .filter(number -> puts.get(number).toCompletableFuture().isCompletedExceptionally())
            .mapToObj(number -> MemoryEngine.manifest("blob" + number).id())
            .toList();
    assertThat(failed).isNotEmpty();
    for (int node = 0; node < 4; node++) {
      assertThat(disk(node).files.keySet()).as("node %d", node).doesNotContainAnyElementsOf(failed);
    }
    assertThat(actions()).isEmpty();
  }

  @Test
  void aPutThatCannotReachTheCatalogLeavesNoCopyOnItsOrigin() {
    start(3, 3);
    ring.crash(1);
    ring.crash(2);

    KringleFuture<BlobInfo> put = at(0).put(Path.of("a"));

    assertThatThrownBy(() -> get(put)).isInstanceOf(KringleException.class);
    assertThat(areAllDisksEmpty()).isTrue();
  }

  @Test
  void aFullDiskIsNoReasonForFewerCopies() {
    start(3, 4);
    disk(1).isFull = true;

    assertFails(KringleException.Kind.NO_SPACE, at(0).put(Path.of("a")));
  }
}
