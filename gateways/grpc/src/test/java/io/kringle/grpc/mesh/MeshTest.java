package io.kringle.grpc.mesh;

import static io.kringle.grpc.mesh.MeshCounter.ACCEPTED;
import static io.kringle.grpc.mesh.MeshCounter.DROPPED;
import static io.kringle.grpc.mesh.MeshCounter.DUPLICATE;
import static io.kringle.grpc.mesh.MeshCounter.EXPIRED;
import static io.kringle.grpc.mesh.MeshCounter.REFUSED;
import static io.kringle.grpc.mesh.VirtualMesh.address;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.grpc.Flood;
import io.kringle.grpc.mesh.VirtualMesh.Peer;
import io.kringle.grpc.mesh.VirtualMesh.Topic;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The rules of the mesh, in virtual time. */
@Tag("long")
final class MeshTest {
  private static final String SEED_A = "seeds = [\"a:1\"]";

  private final VirtualMesh net = new VirtualMesh(1);

  private static Flood flood(Object uid) {
    return new Flood("x:1", uid.toString(), "text", Optional.empty());
  }

  private static Flood large(int uid) {
    return new Flood("x:1", "" + uid, "x".repeat(60_000), Optional.empty());
  }

  /** Eight peers form a circle with chords, so the mesh stays connected when one falls silent. */
  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void everyRingHasEachFloodOnceDespiteCyclesLossAndASilentPeer(long seed) {
    VirtualMesh lossy = new VirtualMesh(seed);
    Topic ring = new Topic();
    List<Peer> peers = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      String seeds = "seeds = [\"p:%d\", \"p:%d\"]";
      peers.add(
          lossy.start(
              "p:" + (i + 1),
              i % 3 == 0 ? ring : new Topic(),
              seeds.formatted((i + 1) % 8 + 1, lossy.random.nextInt(8) + 1)));
    }
    lossy.run(ofSeconds(1));
    lossy.loss = 0.01;
    Peer victim = peers.remove(lossy.random.nextInt(8));
    List<String> uids = IntStream.range(0, 200).mapToObj(i -> "u" + i).toList();
    for (String uid : uids) {
      victim.isSilent |= uid.equals("u100");
      Peer origin = peers.get(lossy.random.nextInt(7));
      if (lossy.random.nextBoolean()) {
        origin.mesh.received(new Flood(origin.name, uid, "text", Optional.empty()));
      } else {
        origin.topic.publishOnce(new Flood("", uid, "text", Optional.empty()));
      }
      lossy.run(ofMillis(lossy.random.nextInt(20)));
    }
    lossy.run(ofSeconds(30));

    for (Peer peer : peers) {
      assertThat(peer.topic.floods).map(Flood::uid).containsExactlyInAnyOrderElementsOf(uids);
      assertThat(peer.arrivals).map(Flood::source).doesNotContain(peer.name, "");
      assertThat(peer.mesh.stats().queuedBytes()).isZero();
    }
  }

  @Test
  void aNodeThatLagsBehindTheTopicsKeysPublishesNoDuplicate() {
    Topic ring = new Topic();
    Peer fast = net.start("a:1", ring, "");
    Peer slow = net.start("b:1", ring, "");
    slow.isReading = false;
    IntStream.range(0, 1500).forEach(i -> fast.mesh.received(flood(i)));
    net.run(ofSeconds(2));

    assertThat(slow.mesh.received(flood(0))).isEqualTo(ACCEPTED);
    slow.mesh.received(flood("new"));
    net.run(ofSeconds(2));
    slow.isReading = true;
    net.run(ofSeconds(2));

    assertThat(ring.floods).hasSize(1501).doesNotHaveDuplicates();
  }

  @Test
  void expiredAndDuplicateFloodsAreNotForwarded() {
    Peer a = net.start("a:1", "");
    Peer b = net.start("b:1", SEED_A);
    net.run(ofMillis(500));
    Optional<Long> none = Optional.empty();

    assertThat(a.mesh.received(new Flood("x:1", "1", "late", Optional.of(999L))))
        .isEqualTo(EXPIRED);
    assertThat(a.mesh.received(new Flood("x:1", "1", "one", Optional.of(1000L))))
        .isEqualTo(ACCEPTED);
    assertThat(a.mesh.received(new Flood("y:1", "1", "other", none))).isEqualTo(DUPLICATE);
    assertThat(a.mesh.received(new Flood("x:1", "", "two", none))).isEqualTo(ACCEPTED);
    assertThat(a.mesh.received(new Flood("x:1", "", "two", none))).isEqualTo(DUPLICATE);
    assertThat(a.mesh.received(new Flood("x:1t", "", "wo", none))).isEqualTo(ACCEPTED);
    a.mesh.read(0, Optional.of(flood("old, without a deadline")), true);
    net.run(ofMillis(100));

    assertThat(b.arrivals).map(Flood::message).containsExactlyInAnyOrder("one", "two", "wo");
  }

  @ParameterizedTest
  @ValueSource(strings = {"127.0.0.1:2", "localhost:2", ":2", "[::1]:2"})
  void aSourceIsRecognizedInEachSpelling(String source) {
    Peer a = net.start("a:1", "");
    Peer b = net.start("127.0.0.1:2", SEED_A);
    net.run(ofSeconds(1));

    a.mesh.received(new Flood(source, "own", "", Optional.empty()));
    a.mesh.received(flood("other"));
    net.run(ofSeconds(1));

    assertThat(b.arrivals).map(Flood::uid).containsExactly("other");
  }

  @Test
  void aSilentNeighbourDelaysNoOtherAndItsQueueIsBounded() {
    Peer a = net.start("a:1", "max-queue = 256 KiB");
    Peer silent = net.start("b:1", SEED_A);
    Peer other = net.start("c:1", SEED_A);
    net.run(ofSeconds(1));
    silent.isSilent = true;

    for (int i = 1; i <= 10; i++) {
      a.mesh.received(large(i));
      net.run(ofMillis(30));
      assertThat(other.arrivals).hasSize(i);
    }

    assertThat(a.mesh.stats().queuedBytes()).isBetween(1L, 256L << 10);
    assertThat(a.count(DROPPED)).isEqualTo(8);
  }

  @Test
  void aNeighbourIsDroppedAtTheThirdMissAndRetriedWithBackOff() {
    Peer b = net.start("b:1", SEED_A);
    net.run(ofSeconds(9));
    assertThat(b.dialled).hasSize(3);
    assertThat(b.mesh.stats().dropped()).as("the third call is still open").isZero();
    net.run(ofSeconds(2));
    assertThat(b.mesh.stats().dropped()).isOne();

    net.run(ofMinutes(5));
    assertThat(b.dialled).hasSizeBetween(7, 17);
    net.start("a:1", "");
    net.run(ofSeconds(95));

    assertThat(b.mesh.stats().connected()).isOne();
  }

  @Test
  void aPeerThatRestartsBetweenTwoChecksGetsItsNeighbourBack() {
    net.start("a:1", "");
    net.start("b:1", SEED_A);
    net.run(ofSeconds(1));

    Peer restarted = net.start("a:1", "");
    net.run(ofSeconds(2));

    assertThat(restarted.mesh.remembered()).containsExactly(address("b:1"));
  }

  @Test
  void aPeerThatRespondsAfterHalfAMinuteGetsEachFloodOnceAndBeforeItExpires() {
    Peer slow = net.start("a:1", "");
    slow.floodDelay = ofSeconds(30);
    Peer b = net.start("b:1", SEED_A);
    net.run(ofSeconds(1));

    for (int i = 0; i < 400; i++) {
      b.mesh.received(new Flood("b:1", "" + i, "text", Optional.of(1010L)));
    }
    net.run(ofSeconds(40));

    assertThat(slow.arrivals).hasSize(400).doesNotHaveDuplicates();
    assertThat(b.count(MeshCounter.FORWARDED)).isEqualTo(400);
  }

  @Test
  void aNeighbourThatRefusesTheChecksStillGetsFloods() {
    Peer a = net.start("a:1", "");
    Peer b = net.start("b:1", SEED_A);
    net.run(ofSeconds(1));
    a.refusesConnect = true;
    net.run(ofSeconds(20));

    b.mesh.received(flood(1));
    net.run(ofSeconds(1));

    assertThat(a.arrivals).hasSize(1);
  }

  @Test
  void aFullTableTakesANewNeighbourOnlyInPlaceOfADroppedOne() {
    Peer a = net.start("a:1", new Topic(), "max-neighbours = 1", address("gone:1"));

    assertThat(a.mesh.connected(address("b:1"))).isFalse();
    net.run(ofSeconds(11));
    assertThat(a.mesh.connected(address("b:1"))).isTrue();
    assertThat(a.mesh.remembered()).containsExactly(address("b:1"));
  }

  @Test
  void aSenderRetriesWhatTheRateLimitRefuses() {
    Peer a = net.start("a:1", "max-rate = 100");
    Peer b = net.start("b:1", SEED_A);
    net.run(ofSeconds(1));

    IntStream.range(0, 500).forEach(i -> b.mesh.received(flood(i)));
    net.run(ofSeconds(1));
    assertThat(a.topic.floods).hasSizeBetween(100, 201);
    net.run(ofSeconds(5));

    assertThat(a.topic.floods).hasSize(500);
    assertThat(a.count(REFUSED)).isPositive();
  }

  @Test
  void aFloodThatTheQueueToTheRingCannotTakeIsRefusedAndCanBeSentAgain() {
    Peer a = net.start("a:1", "max-queue = 256 KiB");
    a.topic.isDown = true;
    assertThat(IntStream.range(0, 3).mapToObj(i -> a.mesh.received(large(i))))
        .containsExactly(ACCEPTED, ACCEPTED, REFUSED);

    net.run(ofSeconds(1));
    a.topic.isDown = false;
    net.run(ofSeconds(1));

    assertThat(a.topic.floods).hasSize(2);
    assertThat(a.mesh.received(large(2))).isEqualTo(ACCEPTED);
  }

  @Test
  void onlyTheLatestUidsAreRemembered() {
    Peer a = net.start("a:1", "max-uids = 1024");
    IntStream.rangeClosed(0, 1024).forEach(i -> a.mesh.received(flood(i)));

    assertThat(a.mesh.received(flood(1))).isEqualTo(DUPLICATE);
    assertThat(a.mesh.received(flood(0))).isEqualTo(ACCEPTED);
  }

  @Test
  void aScanKeepsToItsRateAndEndsOnceItHasFoundAPeer() {
    net.start("127.0.0.60:1", "");
    Peer scanner = net.start("127.0.0.1:1", "scan = \"127.0.0.0/26:1\"");

    net.run(ofSeconds(1));
    assertThat(scanner.dialled).hasSizeBetween(15, 21);
    net.run(ofSeconds(70));

    assertThat(scanner.dialled)
        .filteredOn(target -> !target.equals("127.0.0.60:1"))
        .hasSize(2 * 62)
        .doesNotContain(scanner.name);
    assertThat(scanner.mesh.remembered()).containsExactly(address("127.0.0.60:1"));
  }

  @Test
  void aScanFindsAPeerThatMissedItsFirstCall() {
    Peer slow = net.start("127.0.0.2:1", "");
    net.start("127.0.0.3:1", "");
    slow.isSilent = true;
    Peer scanner = net.start("127.0.0.1:1", "scan = \"127.0.0.0/30:1\"");
    net.run(ofSeconds(1));
    slow.isSilent = false;
    net.run(ofSeconds(2));

    assertThat(scanner.mesh.remembered())
        .containsExactlyInAnyOrder(address("127.0.0.2:1"), address("127.0.0.3:1"));
  }

  @Test
  void aScanThatFoundNoPeerIsRepeatedAfterAMinute() {
    Peer scanner = net.start("127.0.0.1:1", "scan = \"127.0.0.0/30:1\"");
    net.run(ofSeconds(10));
    net.start("127.0.0.2:1", "");
    net.run(ofSeconds(45));
    assertThat(scanner.mesh.remembered()).isEmpty();
    net.run(ofSeconds(10));

    assertThat(scanner.mesh.remembered()).containsExactly(address("127.0.0.2:1"));
  }
}
