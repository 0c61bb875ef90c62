package io.kringle.blobs.runtime;

import static io.kringle.KringleException.Kind.UNAVAILABLE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.BlobInfo;
import io.kringle.BlobOptions;
import io.kringle.blobs.messages.BlobId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What health, a put and a leave say about the copies of blobs is true. */
@Tag("long")
class BlobSafetyTest extends BlobRing {
  private static final BlobOptions ONE_COPY = BlobOptions.DEFAULT.copies(1);

  @Test
  void aRingWithoutBlobsIsSafeAtOnce() {
    start(3, 1);
    assertThat(isSafe()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void holdersThatReturnWithoutTheirFilesAreUnsafeUntilTheyHaveThemAgain(boolean losesRecords) {
    start(3, 2);
    BlobId id = put(0, "a");
    for (int node = 0; node < 3; node++) {
      ring.crash(node);
      if (losesRecords) {
        ring.loseDisk(node);
      }
      disk(node).files.clear();
      ring.restart(node);
      get(ring.joined(node));
      assertThat(holdersOnceSafe(id, 20)).hasSize(3);
      run(15);
    }
  }

  @Test
  void aDeadHolderIsARiskUntilItIsReplacedAlsoForANewLeader() {
    start(5, 3);
    BlobId id = put(0, "a", BlobOptions.DEFAULT.copies(4));
    int leader = catalogLeader("a");
    ring.crash(holders(id).contains(leader) ? leader : holders(id).get(0));
    run(4);

    assertThat(problems()).isEmpty();
    assertThat(holdersOnceSafe(id, 75)).hasSize(4);
  }

  @Test
  void aSingleCopyIsARiskThatASecondPutRemoves() {
    start(3, 4);
    BlobId id = put(0, "a", ONE_COPY);
    assertThat(risks()).singleElement().asString().contains("only one copy", "--copies 2");

    put(0, "a", BlobOptions.DEFAULT.copies(2));
    assertThat(holdersOnceSafe(id, 1)).hasSize(2);
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 4})
  void aPutFailsWhileAMemberThatItNeedsIsDead(int nodes) {
    start(nodes, 5);
    BlobOptions all = BlobOptions.DEFAULT.copies(nodes);
    ring.crash(1);
    run(60);
    assertFails(UNAVAILABLE, at(0).put(Path.of("a"), all));

    ring.restart(1);
    run(5);
    assertThat(holders(put(0, "a", all))).hasSize(nodes);
  }

  @Test
  void aPutInASmallerRingSaysHowManyCopiesItHasMade() {
    start(2, 6);
    BlobInfo blob = get(at(0).put(Path.of("a")));

    assertThat(blob.copies()).isEqualTo(2);
    assertThat(blob.wantedCopies()).isEqualTo(3);
  }

  @Test
  void membersThatLeftHaveNoBlobsAndGetThemAgainWhenTheyReturn() {
    start(4, 7);
    BlobOptions four = BlobOptions.DEFAULT.copies(4);
    BlobId before = put(0, "a", four);
    int node = (catalogLeader("a") + 1) % 4;
    get(at(node).pin(before.hex()));
    get(ring.leave(node));
    assertThat(disk(node).files).isEmpty();
    run(20);
    assertThat(get(at((node + 1) % 4).put(Path.of("b"), four)).copies()).isEqualTo(3);

    ring.loseDisk(node);
    ring.restart(node);
    get(ring.joined(node));
    assertThat(holders(put(node, "c", four))).hasSize(4);
    assertThat(holdersOnceSafe(before, 10)).hasSize(4);
  }

  @Test
  void aForcedLeaveAcceptsFewerCopiesButNotNone() {
    start(4, 8);
    BlobId single = put(0, "a", ONE_COPY);
    BlobId triple = put(0, "b");
    int holder = holders(single).get(0);
    int other = (holder + 1) % 4;
    evictCaches();
    nodes(any -> true).forEach(node -> disk(node).isFull = true);

    assertThatThrownBy(() -> get(ring.node(holder).leave(true, Duration.ofSeconds(60))))
        .hasMessageContaining("the last copy of some blobs");
    assertThat(holders(single)).containsExactly(holder);

    get(at(other).delete(single.hex()));
    get(ring.node(holder).leave(true, Duration.ofSeconds(60)));
    assertThat(holders(triple)).hasSizeGreaterThanOrEqualTo(2);
  }

  @Test
  void onlyNodeCannotForceLeaveWithLastCopy() {
    start(1, 9);
    BlobId id = put(0, "a");

    assertThatThrownBy(() -> get(ring.node(0).leave(true, Duration.ofSeconds(10))))
        .hasMessageContaining("this is the only node");
    assertThat(holders(id)).isEqualTo(List.of(0));
  }
}
