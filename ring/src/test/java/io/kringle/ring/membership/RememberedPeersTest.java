package io.kringle.ring.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Ids;
import io.kringle.ring.Peer;
import io.kringle.ring.membership.RememberedPeers.Remembered;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Test;

/** The memory of peers: its order, its bounds, and that it survives being written down. */
class RememberedPeersTest {

  private static Peer peer(int number) {
    return Ids.peer(Id.ofKey("peer " + number));
  }

  private static List<Peer> order(RememberedPeers memory) {
    return memory.snapshot().stream().map(Remembered::peer).toList();
  }

  /** Contacts, and failures where the number is negative. */
  private static RememberedPeers after(List<Integer> history) {
    RememberedPeers memory = new RememberedPeers();
    for (int number : history) {
      if (number >= 0) {
        memory.reached(peer(number));
      } else {
        memory.failed(peer(-number).endpoint());
      }
    }
    return memory;
  }

  @Property(tries = 200)
  void staysWithinCapacityWithoutDuplicates(
      @ForAll @Size(max = 600) List<@IntRange(min = -400, max = 400) Integer> history) {
    List<Peer> order = order(after(history));
    assertThat(order).doesNotHaveDuplicates().hasSizeLessThanOrEqualTo(RememberedPeers.CAPACITY);
    long reached = history.stream().filter(number -> number >= 0).distinct().count();
    assertThat(order).hasSize((int) Math.min(reached, RememberedPeers.CAPACITY));
  }

  @Test
  void forgetRemovesOnlyMatchingIncarnation() {
    RememberedPeers memory = after(List.of(1, 2));
    Peer left = peer(1);
    memory.forget(new Peer(left.id(), left.endpoint(), left.incarnation() + 1));
    assertThat(memory.size()).isEqualTo(2);
    memory.forget(left);
    memory.forget(left);
    assertThat(order(memory)).containsExactly(peer(2));
  }

  @Property(tries = 200)
  void snapshotRoundTripsInSameOrder(
      @ForAll @Size(max = 300) List<@IntRange(min = -30, max = 30) Integer> history) {
    RememberedPeers memory = after(history);
    assertThat(new RememberedPeers(memory.snapshot()).snapshot()).isEqualTo(memory.snapshot());
  }

  @Property(tries = 200)
  void snapshotIsSortedByDescendingScore(
      @ForAll @Size(max = 300) List<@IntRange(min = -30, max = 30) Integer> history) {
    RememberedPeers memory = after(history);
    List<Double> heats = memory.snapshot().stream().map(Remembered::heat).toList();
    assertThat(heats).isSortedAccordingTo((a, b) -> Double.compare(b, a));
    memory.reached(peer(7));
    assertThat(memory.snapshot())
        .anySatisfy(known -> {
          assertThat(known.peer()).isEqualTo(peer(7));
          assertThat(known.heat()).isGreaterThanOrEqualTo(1);
          assertThat(known.failures()).isZero();
        });
  }

  @Test
  void ranksPeersByContactFrequencyThenRecency() {
    assertThat(order(after(List.of(1, 1, 1, 2, 3)))).containsExactly(peer(1), peer(3), peer(2));
  }

  @Test
  void recentContactOutranksOldContacts() {
    RememberedPeers memory = after(List.of(1, 1, 1));
    for (int i = 0; i < 300; i++) {
      memory.reached(peer(100));
    }
    memory.reached(peer(2));
    assertThat(order(memory)).containsExactly(peer(100), peer(2), peer(1));
  }

  @Test
  void failuresLowerRankAndContactResetsFailures() {
    RememberedPeers memory = after(List.of(1, 1, 2, -1, -1));
    assertThat(order(memory)).containsExactly(peer(2), peer(1));
    assertThat(memory.snapshot().get(1).failures()).isEqualTo(2);
    memory.reachedAt(peer(1).endpoint());
    assertThat(memory.snapshot().get(0))
        .satisfies(known -> {
          assertThat(known.peer()).isEqualTo(peer(1));
          assertThat(known.failures()).isZero();
        });
  }

  @Test
  void failuresAloneNeverEvictPeer() {
    RememberedPeers memory = after(List.of(1));
    for (int i = 0; i < 5_000; i++) {
      memory.failed(peer(1).endpoint());
    }
    assertThat(order(new RememberedPeers(memory.snapshot()))).containsExactly(peer(1));
  }

  @Test
  void evictsLowestRankedPeerWhenFull() {
    RememberedPeers memory = new RememberedPeers();
    for (int i = 0; i < RememberedPeers.CAPACITY; i++) {
      memory.reached(peer(i));
    }
    memory.failed(peer(77).endpoint());
    memory.failed(peer(77).endpoint());
    memory.failed(peer(77).endpoint());
    memory.failed(peer(77).endpoint());
    memory.failed(peer(77).endpoint());
    memory.reached(peer(1_000));
    assertThat(order(memory))
        .hasSize(RememberedPeers.CAPACITY)
        .contains(peer(0), peer(1_000))
        .doesNotContain(peer(77));
  }

  @Test
  void newIncarnationReplacesPeerWithSameIdOrEndpoint() {
    Peer old = peer(1);
    Peer moved = new Peer(old.id(), new Endpoint("elsewhere", 1), 2);
    Peer other = new Peer(Id.ofKey("other"), moved.endpoint(), 3);
    RememberedPeers memory = new RememberedPeers();
    memory.reached(old);
    memory.reached(moved);
    assertThat(order(memory)).containsExactly(moved);
    memory.reached(other);
    assertThat(order(memory)).containsExactly(other);
    assertThat(memory.find(old.id())).isEmpty();
  }

  @Test
  void theVersionCountsChanges() {
    RememberedPeers memory = new RememberedPeers();
    memory.failed(peer(1).endpoint());
    assertThat(memory.version()).isZero();
    memory.reached(peer(1));
    memory.failed(peer(1).endpoint());
    assertThat(memory.version()).isEqualTo(2);
  }

  @Test
  void rejectsNegativeOrNanScore() {
    assertThatThrownBy(() -> new Remembered(peer(1), Double.NaN, 0, 0))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> new Remembered(peer(1), -1, 0, 0))
        .isInstanceOf(IllegalArgumentException.class);
  }

  /** One thing that happens to a memory. */
  enum Event {
    REACHED,
    FAILED,
    HOURS,
    RESTART
  }

  /** The model counts, for each peer, the hours in which any peer was reached since it was. */
  @Property(tries = 300)
  void forgetsPeerSilentForTooManyHoursWhileOthersWereReachable(
      @ForAll @Size(max = 60) List<Event> events,
      @ForAll @Size(60) List<@IntRange(min = 0, max = 5) Integer> whichPeer) {
    RememberedPeers memory = new RememberedPeers();
    Map<Peer, Integer> silent = new TreeMap<>(Comparator.comparing(Peer::id));
    boolean reached = false;
    for (int i = 0; i < events.size(); i++) {
      Peer peer = peer(whichPeer.get(i));
      switch (events.get(i)) {
        case REACHED -> {
          memory.reached(peer);
          silent.put(peer, 0);
          reached = true;
        }
        case FAILED -> memory.failed(peer.endpoint());
        case HOURS -> {
          int busy = busyHours(memory, whichPeer.get(i), reached);
          silent.replaceAll((each, hours) -> hours + busy);
          if (busy > (reached ? 1 : 0)) {
            silent.put(peer(0), 0);
          }
          silent.values().removeIf(hours -> hours > RememberedPeers.FORGOTTEN_AFTER);
          reached = false;
        }
        case RESTART -> {
          memory = new RememberedPeers(memory.snapshot());
          reached = false;
        }
      }
      assertThat(order(memory)).containsExactlyInAnyOrderElementsOf(silent.keySet());
    }
  }

  /**
   * Lets some hours pass: with an odd dice a hundred in which peer 0 is reached, else a thousand
   * alone. How many of them count.
   */
  private static int busyHours(RememberedPeers memory, int random, boolean reached) {
    memory.anHourPassed();
    int counted = reached ? 1 : 0;
    for (int hour = 1; hour < 1_000; hour++) {
      if (random % 2 == 1 && hour < 100) {
        memory.reached(peer(0));
        counted++;
      }
      memory.anHourPassed();
    }
    return counted;
  }

  @Test
  void aNodeThatIsAloneForgetsNoPeer() {
    RememberedPeers memory = after(List.of(1, 2, 3));
    for (int hour = 0; hour < 100_000; hour++) {
      memory.failed(peer(hour % 4).endpoint());
      memory.anHourPassed();
    }
    assertThat(order(new RememberedPeers(memory.snapshot())))
        .containsExactlyInAnyOrder(peer(1), peer(2), peer(3));
  }
}
