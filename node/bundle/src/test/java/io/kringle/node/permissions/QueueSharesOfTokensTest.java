package io.kringle.node.permissions;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.common.Result;
import io.kringle.common.access.Grant;
import io.kringle.common.access.Role;
import io.kringle.replication.Edit;
import io.kringle.replication.Write;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.RecordMessage;
import io.kringle.replication.messages.stored.OpId;
import io.kringle.ring.Message;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A leader charges a client's requests to the token of its connection, whatever they claim. */
final class QueueSharesOfTokensTest {
  private static final Grant GREEDY = grant("greedy");
  private static final Grant MODEST = grant("modest");

  private final GuardedRing guarded = new GuardedRing();

  private static Grant grant(String name) {
    return new Grant(
        name + "-id", name, Set.of(Role.ADMIN), Grant.ALL, Grant.ALL, Optional.empty());
  }

  @AfterEach
  void close() {
    guarded.close();
  }

  /** Returns a write that claims to be of the modest token. */
  private static RecordMessage.WriteRequest write(int number) {
    Write write = Write.of("key" + number, new Edit.RemoveFence());
    return new RecordMessage.WriteRequest(new OpId(1, number + 1), write, 0, 0, Optional.empty())
        .chargedTo(MODEST.label());
  }

  @Test
  void aFloodOfWritesLeavesPendingChangesForOtherTokens() {
    GuardedRing.Liar greedy = guarded.liar(GREEDY);
    GuardedRing.Liar modest = guarded.liar(MODEST);
    guarded.get(guarded.member().store().put("first", "value"));
    guarded.ring.slowDisk(0, Duration.ofMillis(800));

    List<RecordMessage.WriteRequest> writes =
        IntStream.range(0, 4_096).mapToObj(QueueSharesOfTokensTest::write).toList();
    CompletableFuture<Result<Message>> flood = greedy.send(new RecordMessage.WriteAll(writes));
    guarded.run(Duration.ofMillis(300));

    assertThat(value(modest.ask(write(5_000)))).isInstanceOf(RecordMessage.WriteReply.class);
    assertThat(((RecordMessage.WriteAllReply) value(guarded.get(flood))).each())
        .filteredOn(ClientMessage.Busy.class::isInstance)
        .hasSize(4_096 / 8);
  }

  @Test
  void aForwardedRequestIsServedOnlyOnceItsTokenIsKnown() {
    GuardedRing.Liar greedy = guarded.liar(GREEDY);
    guarded.get(guarded.member().store().put("first", "value"));

    assertThat(value(greedy.askThroughAMember(write(1))))
        .isInstanceOf(ClientMessage.NotLeader.class);
    assertThat(value(greedy.ask(write(1)))).isInstanceOf(RecordMessage.WriteReply.class);
  }

  private static Message value(Result<Message> result) {
    return ((Result.Ok<Message>) result).value();
  }
}
