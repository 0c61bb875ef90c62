package io.kringle.replication.ledgers;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.common.Bytes;
import io.kringle.replication.LedgerName;
import io.kringle.replication.Ledgers.Appended;
import io.kringle.replication.messages.LogMessage;
import io.kringle.replication.protocol.Cluster;
import io.kringle.replication.protocol.FakeRouting;
import io.kringle.ring.Codec;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Appends of one turn to several ledgers share a request per arc. */
final class AppendBundleTest {
  private static final LedgerName FIRST = LedgerName.of("news");

  /** Ledgers with close ids, which are on one arc. */
  private static final List<LedgerName> LEDGERS =
      Stream.concat(Stream.of(FIRST), near(FIRST.id(), 2).stream()).toList();

  private final Cluster cluster = new Cluster(4);
  private final Codec codec = Cluster.codec();

  /** The number of appends in each request. */
  private final List<Integer> requests = new ArrayList<>();

  private Cluster.Node leader;
  private Cluster.Node client;

  /** Returns ledgers whose ids have the first byte of an id. */
  private static List<LedgerName> near(Id id, int count) {
    return IntStream.iterate(0, i -> i + 1)
        .mapToObj(i -> LedgerName.of("ledger " + i))
        .filter(name -> (name.id().high() ^ id.high()) >>> 56 == 0)
        .limit(count)
        .toList();
  }

  @BeforeEach
  void grow() {
    cluster.grow(3);
    assertThat(cluster.settles(Duration.ofMinutes(2))).as(cluster::describe).isTrue();
    leader = leaderOf(FIRST);
    client = cluster.live().stream().filter(node -> node != leader).findFirst().orElseThrow();
    cluster.tap = this::count;
  }

  private Cluster.Node leaderOf(LedgerName ledger) {
    return cluster.live().stream()
        .filter(node -> node.replication.ledgers().leads(ledger.id()))
        .findFirst()
        .orElseThrow();
  }

  private void count(Message message) {
    if (message instanceof FakeRouting.Request request) {
      Message body = codec.decode(request.body().array());
      if (body instanceof LedgerMessage.AddAll all) {
        requests.add(all.adds().size());
      } else if (body instanceof LedgerMessage.Add) {
        requests.add(1);
      }
    }
  }

  private List<Cluster.Answer<Appended>> begin(List<LedgerName> ledgers, int bytes) {
    List<Cluster.Answer<Appended>> answers = new ArrayList<>();
    ledgers.forEach(ledger -> answers.add(new Cluster.Answer<>()));
    Bytes payload = Bytes.of(new byte[bytes]);
    client.later(
        Duration.ZERO,
        () -> {
          for (int i = 0; i < ledgers.size(); i++) {
            client
                .replication
                .ledgers()
                .append(ledgers.get(i), payload, Cluster.TIMEOUT, answers.get(i));
          }
        });
    return answers;
  }

  private List<Long> numbers(List<Cluster.Answer<Appended>> answers) {
    cluster.run(() -> answers.stream().allMatch(Cluster.Answer::isReachable), Cluster.TIMEOUT);
    return answers.stream()
        .map(each -> each.get().fold(Appended::sequence, failure -> -1L))
        .toList();
  }

  @Test
  void eachLedgerNumbersItsOwnItems() {
    assertThat(numbers(begin(List.of(FIRST), 1))).containsExactly(1L);
    assertThat(numbers(begin(List.of(FIRST, LEDGERS.get(1), FIRST), 1)))
        .containsExactly(2L, 1L, 3L);
    assertThat(requests).containsExactly(1, 2);
  }

  @Test
  void largeAppendsAreSplitIntoRequests() {
    assertThat(numbers(begin(LEDGERS, 3_000))).containsExactly(1L, 1L, 1L);
    assertThat(requests).containsExactly(2, 1);
  }

  @Test
  void nothingIsAppendedTwiceIfTheLeaderDiesBeforeItReplies() {
    cluster.simulation.network().cut(leader.peer.id(), client.peer.id());
    List<Cluster.Answer<Appended>> answers = begin(LEDGERS, 1);
    cluster.run(Duration.ofMillis(500));
    assertThat(leader.replication.ledgers().readLocal(FIRST.id(), 0).orElseThrow().last())
        .isEqualTo(1);
    leader.kill();
    cluster.simulation.network().heal();
    assertThat(numbers(answers)).containsExactly(1L, 1L, 1L);
    assertThat(numbers(begin(LEDGERS, 1))).containsExactly(2L, 2L, 2L);
  }

  @Test
  void anArcThatCannotCommitDelaysNoOtherArcOfItsLeader() {
    // A survivor inherits the arc of the dead leader, and so leads two.
    leader.kill();
    assertThat(numbers(begin(List.of(FIRST), 1))).containsExactly(1L);
    leader = leaderOf(FIRST);
    client = cluster.live().stream().filter(node -> node != leader).findFirst().orElseThrow();
    long stuck = arcOf(FIRST.id());
    List<LedgerName> others = near(leader.peer.id(), 2);
    assertThat(arcOf(others.get(0).id())).isNotEqualTo(stuck);
    cluster.lost = message -> message instanceof LogMessage.Append append && append.arc() == stuck;
    List<Cluster.Answer<Appended>> answers =
        begin(List.of(FIRST, LEDGERS.get(1), others.get(0), others.get(1)), 1);
    cluster.run(Duration.ofMillis(200));
    assertThat(answers).map(Cluster.Answer::isReachable).containsExactly(false, false, true, true);
  }

  private long arcOf(Id ledger) {
    return leader.replication.collections().term(ledger).orElseThrow().arc();
  }
}
