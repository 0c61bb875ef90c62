package io.kringle.replication.ledgers;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.common.Bytes;
import io.kringle.replication.LedgerName;
import io.kringle.replication.Ledgers.Appended;
import io.kringle.replication.protocol.Cluster;
import io.kringle.replication.protocol.FakeRouting;
import io.kringle.ring.Codec;
import io.kringle.ring.Message;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Appends to one ledger that are sent before the earlier ones are answered. */
final class AppendPipelineTest {
  private static final LedgerName LEDGER = LedgerName.of("news");

  private final Cluster cluster = new Cluster(4);
  private final Codec codec = Cluster.codec();
  private final List<Cluster.Answer<Appended>> answers = new ArrayList<>();

  private Cluster.Node client;

  @BeforeEach
  void grow() {
    cluster.grow(3);
    assertThat(cluster.settles(Duration.ofMinutes(2))).as(cluster::describe).isTrue();
    client =
        cluster.live().stream()
            .filter(node -> !node.replication.ledgers().leads(LEDGER.id()))
            .findFirst()
            .orElseThrow();
    appendAfter(Duration.ZERO);
    assertThat(numbers()).containsExactly(1L);
    answers.clear();
  }

  private void appendAfter(Duration delay) {
    Cluster.Answer<Appended> answer = new Cluster.Answer<>();
    answers.add(answer);
    client.later(
        delay,
        () ->
            client
                .replication
                .ledgers()
                .append(LEDGER, Bytes.utf8("item"), Cluster.TIMEOUT, answer));
  }

  private List<Long> numbers() {
    cluster.run(() -> answers.stream().allMatch(Cluster.Answer::isReachable), Cluster.TIMEOUT);
    return answers.stream()
        .map(each -> each.get().fold(Appended::sequence, failure -> -1L))
        .toList();
  }

  private boolean isRequest(Message message, Class<?> type) {
    return message instanceof FakeRouting.Request request
        && type.isInstance(codec.decode(request.body().array()));
  }

  @Test
  void secondAppendDoesNotWaitForTheReplyToTheFirst() {
    List<Boolean> wasFirstAnswered = new ArrayList<>();
    cluster.tap =
        message -> {
          if (isRequest(message, LedgerMessage.AddNext.class)) {
            wasFirstAnswered.add(answers.getFirst().isReachable());
          }
        };
    appendAfter(Duration.ZERO);
    appendAfter(Duration.ofNanos(10_000));

    assertThat(numbers()).containsExactly(2L, 3L);
    assertThat(wasFirstAnswered).isNotEmpty().containsOnly(false);
  }

  @Test
  void appendNeverOvertakesOneWhoseRequestWasLost() {
    boolean[] isFirst = {true};
    cluster.lost =
        message -> {
          boolean isLost = isFirst[0] && isRequest(message, LedgerMessage.Add.class);
          isFirst[0] &= !isLost;
          return isLost;
        };
    IntStream.range(0, 5).forEach(i -> appendAfter(Duration.ofMillis(i)));

    assertThat(numbers()).containsExactly(2L, 3L, 4L, 5L, 6L);
    assertThat(isFirst[0]).isFalse();
  }

  @Test
  void orderSurvivesLostDuplicatedAndReorderedMessages() {
    cluster.simulation.network().duplicate(0.1);
    cluster.simulation.network().reorder(0.3);
    cluster.simulation.network().lose(0.01);
    IntStream.range(0, 300).forEach(i -> appendAfter(Duration.ofMillis(3L * i)));

    assertThat(numbers()).isSorted().doesNotHaveDuplicates().startsWith(2L).endsWith(301L);
  }
}
