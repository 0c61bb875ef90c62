package io.kringle.peers.runtime;

import static io.kringle.KringlePeers.MAX_MESSAGE_BYTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.KringleException.Kind;
import io.kringle.KringleFuture;
import io.kringle.PeerChannel;
import io.kringle.PeerInfo;
import io.kringle.testkit.FreeAddresses;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class PeersOnRealNodesTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  @TempDir Path directory;

  private Kringle client(String name, String seed, String address) {
    return Kringle.builder()
        .client()
        .seeds(seed)
        .listen(address)
        .data(directory.resolve(name))
        .set("peers.connect-timeout", "60s")
        .beforeJoin(
            node -> node.peers().onRequest(m -> m.sender().getBytes(StandardCharsets.UTF_8)))
        .startAndWait();
  }

  private static void assertReaches(Kringle from, Kringle to) {
    try (PeerChannel channel = from.peers().connect(to.id()).await(LIMIT)) {
      assertThat(channel.request(new byte[0], LIMIT).await(LIMIT)).asString().isEqualTo(from.id());
    }
  }

  private static void assertFails(KringleFuture<?> future, Kind kind) {
    assertThatExceptionOfType(KringleException.class)
        .isThrownBy(() -> future.await(LIMIT))
        .matches(failure -> failure.kind() == kind, kind.name());
  }

  @Test
  void twoClientsMeetAgainWithoutTheRingAfterOneHasMoved() {
    List<String> addresses = FreeAddresses.of(4);
    String seed = addresses.get(0);
    try (Kringle member = Kringle.builder().listen(seed).startAndWait();
        Kringle ann = client("ann", member.endpoint(), addresses.get(1));
        Kringle bob = client("bob", member.endpoint(), addresses.get(2))) {
      assertReaches(ann, bob);
      ann.peers().remember(bob.id()).await(LIMIT);
      bob.peers().remember(ann.id()).await(LIMIT);
    }

    try (Kringle bob = client("bob", seed, addresses.get(3));
        Kringle ann = client("ann", seed, addresses.get(1))) {
      // Ann has only Bob's old address, so this needs Bob to dial unasked.
      assertReaches(ann, bob);

      assertThat(ann.peers().list().await(LIMIT))
          .singleElement()
          .matches(peer -> peer.remembered() && peer.path() == PeerInfo.Path.DIRECT)
          .matches(peer -> peer.addresses().contains(addresses.get(3)));
    }
  }

  @Test
  void messagesKeepTheirOrderAndEveryFailureHasItsKind() {
    try (Kringle ann = Kringle.builder().startAndWait()) {
      PeerChannel channel;
      try (Kringle bob = client("bob", ann.endpoint(), "127.0.0.1:0")) {
        channel = ann.peers().connect(bob.id()).await(LIMIT);
        assertFails(channel.send("early"), Kind.NO_SERVICE);
        List<Integer> received = new CopyOnWriteArrayList<>();
        bob.peers().onMessage(message -> received.add(Integer.valueOf(message.text())));
        assertFails(channel.send("not a number"), Kind.REFUSED);
        assertFails(channel.send(new byte[MAX_MESSAGE_BYTES + 1]), Kind.TOO_LARGE);
        assertFails(ann.peers().connect("bob"), Kind.INVALID);
        assertFails(ann.peers().connect(ann.id()), Kind.INVALID);

        List<KringleFuture<Void>> sent = new ArrayList<>();
        for (int i = 0; i < 600; i++) {
          sent.add(channel.send(Integer.toString(i)));
        }
        sent.forEach(future -> future.await(LIMIT));
        assertThat(received).hasSize(600).isSorted().doesNotHaveDuplicates();
        assertThat(channel.request(new byte[MAX_MESSAGE_BYTES], LIMIT).await(LIMIT)).isNotEmpty();
      }
      assertFails(channel.closed(), Kind.UNAVAILABLE);
      assertFails(channel.send("late"), Kind.UNAVAILABLE);
    }
  }
}
