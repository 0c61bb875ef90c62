package io.kringle.replication.arcs.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.common.Bytes;
import io.kringle.replication.messages.SnapshotMessage;
import io.kringle.ring.Id;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the flow control and the retransmission of snapshot chunks. */
final class ChunkWindowTest {
  private static final Duration ROUND_TRIP = Duration.ofMillis(50);

  private final ChunkWindow window = new ChunkWindow();
  private final Deque<ChunkWindow.Chunk> inFlight = new ArrayDeque<>();
  private long now;

  @BeforeEach
  void openWindow() {
    for (int i = 0; i < 100; i++) {
      List<SnapshotMessage.Item> rows =
          List.of(new SnapshotMessage.Item(Id.ZERO, "k" + i, Bytes.EMPTY));
      window.add(
          List.of(new ChunkWindow.Chunk(window.end(), rows, 1_000, false, Optional.empty())));
    }
    send();
    for (int i = 0; i < 5; i++) {
      acknowledgeAfter(ROUND_TRIP);
    }
  }

  private void send() {
    while (window.canSend()) {
      inFlight.add(window.send(now));
    }
  }

  private void acknowledgeAfter(Duration time) {
    now += time.toNanos();
    for (int left = inFlight.size(); left > 0; left--) {
      assertThat(window.acknowledge(inFlight.remove().end(), now)).isTrue();
      send();
    }
  }

  @Test
  void fillsLongLinkAndBacksOffWhenChunksQueue() {
    assertThat(inFlight).hasSize(16);
    acknowledgeAfter(ROUND_TRIP.multipliedBy(2));
    assertThat(inFlight).hasSize(1);
  }

  @Test
  void resendsOldestChunkAloneAfterLoss() {
    window.rewind();
    assertThat(window.send(now)).isEqualTo(inFlight.getFirst());
    assertThat(window.canSend()).isFalse();
  }

  @Test
  void lateAcknowledgementSkipsChunksThatWereTakenForLost() {
    window.rewind();
    assertThat(window.acknowledge(inFlight.getLast().end(), now)).isTrue();
    assertThat(window.send(now).after()).isEqualTo(inFlight.getLast().end());
  }
}
