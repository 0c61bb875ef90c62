package io.kringle.blobs.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.blobs.messages.BlobMessage.Notice;
import io.kringle.blobs.messages.Manifest;
import io.kringle.blobs.protocol.BlobRetention.Action;
import io.kringle.ring.World;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.BitSet;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RetentionTest {
  private static final Manifest MANIFEST = Manifest.of(1, Manifest.newDigest().digest());
  private static final Optional<Notice.Kind> UNLISTED = Optional.of(Notice.Kind.UNLISTED);

  private Duration now = Duration.ZERO;
  private final BlobRetention retention =
      new BlobRetention(
          (World)
              Proxy.newProxyInstance(
                  World.class.getClassLoader(),
                  new Class<?>[] {World.class},
                  (self, method, arguments) -> now.toNanos()));

  private Action after(Duration delay, boolean isPinned, Optional<Notice.Kind> notice) {
    now = now.plus(delay);
    return retention.decide(
        new LocalCopy(MANIFEST, BitSet.valueOf(new long[] {1}), true, isPinned), notice);
  }

  @Test
  void anUnfinishedCopyForAPutIsDeletedWithItsEntryButOneOfAVisibleBlobIsKept() {
    LocalCopy unfinished = new LocalCopy(MANIFEST, new BitSet(), true, false);
    retention.decide(unfinished, Optional.of(Notice.Kind.PUT_RUNNING));
    assertThat(retention.decide(unfinished, UNLISTED)).isEqualTo(Action.DELETE);

    retention.decide(unfinished, Optional.empty());
    assertThat(retention.decide(unfinished, UNLISTED)).isEqualTo(Action.NONE);
  }

  @Test
  void anUnlistedCopyExpiresAfterAWholeGracePeriodUnlessItIsPinned() {
    assertThat(after(Duration.ZERO, false, UNLISTED)).isEqualTo(Action.NONE);
    assertThat(after(Duration.ofDays(6), false, Optional.empty())).isEqualTo(Action.NONE);
    assertThat(after(Duration.ofDays(2), false, UNLISTED)).isEqualTo(Action.NONE);
    assertThat(after(Duration.ofDays(6), false, UNLISTED)).isEqualTo(Action.NONE);

    assertThat(after(Duration.ofDays(2), true, UNLISTED)).isEqualTo(Action.NONE);
    assertThat(after(Duration.ZERO, false, UNLISTED)).isEqualTo(Action.DELETE);
  }
}
