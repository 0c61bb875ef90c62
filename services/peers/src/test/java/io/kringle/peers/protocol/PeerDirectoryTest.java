package io.kringle.peers.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.ring.Id;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class PeerDirectoryTest {
  private Instant now = Instant.EPOCH;

  @Test
  void onlyUnusedUnpinnedPeersExpire() {
    PeerDirectory directory =
        new PeerDirectory(ModelNetwork.CONFIG, () -> now, List.of(), all -> {});
    directory.use(Id.ZERO, true);
    directory.use(Id.MAX, false);
    now = now.plus(Duration.ofDays(20));
    directory.use(Id.MAX, false);
    now = now.plus(Duration.ofDays(20));
    assertThat(directory.entries()).hasSize(2);

    now = now.plus(Duration.ofDays(20));

    assertThat(directory.entries()).extracting(PeerDirectory.Entry::id).containsExactly(Id.ZERO);
  }
}
