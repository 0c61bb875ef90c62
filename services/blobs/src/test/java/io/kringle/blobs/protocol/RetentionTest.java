package io.kringle.blobs.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.blobs.messages.BlobMessage.Notice;
import io.kringle.blobs.messages.Manifest;
import io.kringle.common.Sha256;
import io.kringle.ring.World;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.BitSet;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RetentionTest {
  private static final Manifest MANIFEST = Manifest.of(1, Sha256.newDigest().digest());
  private static final Optional<Notice.Kind> UNLISTED = Optional.of(Notice.Kind.UNLISTED);

  private Duration now = Duration.ZERO;
  private final BlobRetention retention =
      new BlobRetention(
          (World)
              Proxy.newProxyInstance(
                  World.class.getClassLoader(),
                  new Class<?>[] {World.class},
                  (self, method, arguments) -> now.toNanos()));

  private Optional<CopyChange> after(
      Duration delay, boolean isPinned, Optional<Notice.Kind> notice) {
    now = now.plus(delay);
    return retention.decide(
        new LocalCopy(MANIFEST, BitSet.valueOf(new long[] {1}), true, isPinned, false), notice);
  }

  @Test
  void aProvisionalCopyFollowsItsPutUnlessItIsPinned() {
    BitSet all = BitSet.valueOf(new long[] {1});
    LocalCopy copy = new LocalCopy(MANIFEST, all, true, false, true);

    assertThat(retention.decide(copy, Optional.of(Notice.Kind.PUT_RUNNING))).isEmpty();
    assertThat(retention.decide(copy, Optional.empty())).contains(CopyChange.ESTABLISH);
    assertThat(retention.decide(copy, UNLISTED)).contains(CopyChange.ABANDON);
    assertThat(retention.decide(new LocalCopy(MANIFEST, all, true, true, true), UNLISTED))
        .isEmpty();
  }

  @Test
  void anUnlistedCopyExpiresAfterAWholeGracePeriodUnlessItIsPinned() {
    assertThat(after(Duration.ZERO, false, UNLISTED)).isEmpty();
    assertThat(after(Duration.ofDays(6), false, Optional.empty())).isEmpty();
    assertThat(after(Duration.ofDays(2), false, UNLISTED)).isEmpty();
    assertThat(after(Duration.ofDays(6), false, UNLISTED)).isEmpty();

    assertThat(after(Duration.ofDays(2), true, UNLISTED)).isEmpty();
    assertThat(after(Duration.ZERO, false, UNLISTED)).contains(CopyChange.DELETE);
  }
}
