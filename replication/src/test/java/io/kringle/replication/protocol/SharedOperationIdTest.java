package io.kringle.replication.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Retention;
import io.kringle.common.Bytes;
import io.kringle.common.FairShare;
import io.kringle.common.Result;
import io.kringle.replication.LedgerName;
import io.kringle.replication.ledgers.LedgerMessage;
import io.kringle.replication.messages.stored.OpId;
import io.kringle.ring.Message;
import io.kringle.routing.AskOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The sender chooses the id of an operation, and may use one id for different requests. */
final class SharedOperationIdTest {
  @Test
  void requestsOfDifferentTypesGetTheirOwnReplies() {
    Cluster cluster = new Cluster(5);
    cluster.grow(3);
    assertThat(cluster.settles(Duration.ofSeconds(60))).isTrue();
    LedgerName ledger = LedgerName.of("ledger");
    OpId op = new OpId(1, 1);
    LedgerMessage.Add add =
        new LedgerMessage.Add(ledger, List.of(op), List.of(Bytes.EMPTY), 0, FairShare.ANONYMOUS);
    List<Message> replies = new ArrayList<>();

    for (Cluster.Node node : cluster.live()) {
      for (Message request :
          List.of(
              new LedgerMessage.Retain(op, ledger, Retention.DEFAULT, 0),
              new LedgerMessage.AddAll(List.of(add, add)))) {
        cluster
            .live()
            .get(0)
            .routing
            .ask(
                node.peer,
                request,
                AskOptions.DEFAULT,
                result -> replies.add(((Result.Ok<Message>) result).value()));
      }
    }
    cluster.run(Duration.ofSeconds(1));

    assertThat(replies).hasSize(6).contains(new LedgerMessage.Retained(Retention.DEFAULT));
  }
}
