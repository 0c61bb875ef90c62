package io.kringle.common;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class FairShareTest {
  private final FairShare share = new FairShare(8, 1_000);

  private int takeAll(String user, long bytes) {
    int taken = 0;
    while (taken < 100 && share.tryTake(user, bytes)) {
      taken++;
    }
    return taken;
  }

  @Test
  void eachUserGetsHalfOfTheRemainingRequests() {
    assertThat(Stream.of("a", "b", "c", "d", "e").map(user -> takeAll(user, 1)))
        .containsExactly(4, 2, 1, 1, 0);
    assertThat(share.requests()).isEqualTo(8);
    assertThat(share.describe("b"))
        .startsWith("8 requests of 8 bytes are in flight, 2 of them to 'b'");
  }

  @Test
  void bytesAreSharedLikeRequests() {
    assertThat(takeAll("a", 300)).isEqualTo(2);
    assertThat(share.tryTake("b", 401)).isFalse();
    assertThat(share.tryTake("b", 400)).isTrue();
  }

  @Test
  void anOversizedRequestIsAdmittedOnlyAlone() {
    assertThat(takeAll("a", 5_000)).isEqualTo(1);
    assertThat(share.tryTake("b", 1)).isFalse();
  }

  @Test
  void releasedRequestsRestoreTheShareOfTheirUser() {
    assertThat(takeAll("a", 100)).isEqualTo(4);

    share.release("a", 100);
    assertThat(takeAll("a", 100)).isEqualTo(1);

    IntStream.range(0, 4).forEach(i -> share.release("a", 100));
    assertThat(share.requests()).isZero();
    assertThat(takeAll("a", 100)).isEqualTo(4);
  }

  @Test
  void anAddedAmountNeverExceedsTheLimitUnlessItIsAlone() {
    FairShare memory = FairShare.ofStored(Long.MAX_VALUE, 100);

    assertThat(memory.tryAdd("a", 500)).isTrue();
    assertThat(memory.tryAdd("b", 1)).isFalse();
    memory.add("a", 0, -430);

    assertThat(memory.tryAdd("a", 6)).isFalse();
    assertThat(memory.tryAdd("a", 5)).isTrue();
    assertThat(memory.tryAdd("b", 26)).isFalse();
    assertThat(memory.tryAdd("b", 25)).isTrue();
  }

  private static int fill(FairShare stored, String user) {
    int items = 0;
    for (; stored.admits(user); items++) {
      stored.add(user, 1, 0);
    }
    return items;
  }

  @Test
  void aUserStoresThreeQuartersOfWhatIsFreeAndAnonymousCallersTheRest() {
    FairShare stored = FairShare.ofStored(64, 1_000);

    assertThat(fill(stored, "a")).isEqualTo(48);
    assertThat(fill(stored, "b")).isEqualTo(12);
    assertThat(fill(stored, FairShare.ANONYMOUS)).isEqualTo(4);
    assertThat(stored.largest()).contains(new FairShare.Largest("a", 75, true));
  }

  @Test
  void whatAUserInheritsBeyondItsShareDoesNotCountAgainstOthers() {
    FairShare stored = FairShare.ofStored(64, 1_000);
    stored.add("a", 100, 2_000);

    assertThat(stored.admits("a")).isFalse();
    assertThat(fill(stored, "b")).isEqualTo(12);
  }
}
