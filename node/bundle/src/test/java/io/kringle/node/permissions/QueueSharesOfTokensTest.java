package io.kringle.node.permissions;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.common.Bytes;
import io.kringle.common.FairShare;
import io.kringle.common.Result;
import io.kringle.common.access.Grant;
import io.kringle.common.access.Role;
import io.kringle.pubsub.messages.MessageId;
import io.kringle.pubsub.messages.RingWideMessage;
import io.kringle.replication.Edit;
import io.kringle.replication.Write;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.DataReply;
import io.kringle.replication.messages.stored.OpId;
import io.kringle.replication.records.RecordMessage;
import io.kringle.replication.service.collections.CollectionMessage.CollectionReply;
import io.kringle.replication.service.collections.CollectionMessage.CollectionRequest;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.routing.messages.RoutingMessage.Hop;
import io.kringle.sagas.messages.SagaMessage;
import io.kringle.sagas.protocol.SagaClient;
import java.time.Duration;
import java.util.ArrayList;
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

    assertThat(value(modest.ask(write(5_000)))).isInstanceOf(DataReply.WriteReply.class);
    assertThat(((DataReply.WriteAllReply) value(guarded.get(flood))).each())
        .filteredOn(ClientMessage.Busy.class::isInstance)
        .hasSize(4_096 / 8);
  }

  @Test
  void aFloodOfLargeResponsesLeavesRoomForThoseOfOtherTokens() {
    guarded.get(guarded.ring.joined(guarded.ring.add()));
    guarded.get(guarded.ring.joined(guarded.ring.add()));
    guarded.run(Duration.ofSeconds(30));
    GuardedRing.Liar greedy = guarded.liar(GREEDY);
    GuardedRing.Liar modest = guarded.liar(MODEST);
    String name =
        IntStream.range(0, 50)
            .mapToObj(number -> "saga" + number)
            .filter(each -> value(modest.ask(find(each))) instanceof CollectionReply)
            .findFirst()
            .orElseThrow();
    guarded.get(guarded.member().sagas().saga(name, byte[].class).start("id", new byte[64_000]));
    // The leader's lease runs out, and no follower confirms it for a while.
    guarded.run(Duration.ofSeconds(10));
    guarded.ring.pause(1, Duration.ofMillis(500));
    guarded.ring.pause(2, Duration.ofMillis(500));

    List<CompletableFuture<Result<Message>>> flood =
        IntStream.range(0, 200).mapToObj(any -> greedy.send(find(name))).toList();
    guarded.run(Duration.ofMillis(100));

    assertThat(value(modest.ask(find(name)))).isInstanceOf(CollectionReply.class);
    // Seven eighths of 8 MiB.
    assertThat(flood.stream().map(each -> value(guarded.get(each))))
        .filteredOn(reply -> !(reply instanceof ClientMessage.Busy))
        .hasSizeBetween(110, 116);
  }

  private CollectionRequest find(String name) {
    return new CollectionRequest(
        SagaClient.KIND.collection("saga/" + name),
        guarded.encode(new SagaMessage.FindSaga(name, "id")),
        true,
        Optional.empty(),
        FairShare.ANONYMOUS);
  }

  @Test
  void aForwardedRequestIsServedOnlyOnceItsTokenIsKnown() {
    GuardedRing.Liar greedy = guarded.liar(GREEDY);
    guarded.get(guarded.member().store().put("first", "value"));

    assertThat(value(greedy.askThroughAMember(write(1))))
        .isInstanceOf(ClientMessage.NotLeader.class);
    assertThat(value(greedy.ask(write(1)))).isInstanceOf(DataReply.WriteReply.class);
  }

  @Test
  void otherMembersLearnTheTrueTokenOfABroadcast() {
    GuardedRing.Liar greedy = guarded.liar(GREEDY);
    guarded.get(guarded.ring.joined(guarded.ring.add()));
    guarded.run(Duration.ofSeconds(5));
    List<String> tokens = new ArrayList<>();
    guarded.watch((now, from, to, message) -> {
      Message body = message instanceof Hop hop ? guarded.decode(hop.body()) : message;
      if (!from.isClient() && body instanceof RingWideMessage.BroadcastRequest request) {
        tokens.add(request.token());
      } else if (!from.isClient() && body instanceof RingWideMessage.Flood flood) {
        tokens.add(flood.token());
      }
    });
    Id id = greedy.self.id();

    greedy.ask(
        new RingWideMessage.BroadcastRequest(
            new MessageId(id, 1, 1), greedy.self, id, id, 0, 1_000, Bytes.EMPTY, MODEST.label()));
    greedy.ask(
        new RingWideMessage.Flood(
            new MessageId(id, 1, 2), greedy.self, 1, Bytes.EMPTY, MODEST.label()));
    guarded.run(Duration.ofSeconds(1));

    assertThat(tokens).containsExactly(GREEDY.label(), GREEDY.label());
  }

  private static Message value(Result<Message> result) {
    return ((Result.Ok<Message>) result).value();
  }
}
