package io.kringle.pubsub.protocol.group;

import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.pubsub.messages.GroupMessage.Deliver;
import io.kringle.pubsub.messages.GroupMessage.DeliverAck;
import io.kringle.pubsub.messages.GroupMessage.DeliverAll;
import io.kringle.pubsub.messages.GroupMessage.DeliverAllAck;
import io.kringle.pubsub.protocol.group.GroupMembers.Member;
import io.kringle.pubsub.protocol.support.TopicsContext;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.routing.AskOptions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Sends a dispatcher's messages to its members: those of one turn for a node in one request. */
final class Deliveries {
  /** A larger message goes alone. */
  private static final int MAX_BYTES = 64 << 10;

  private final TopicsContext context;
  private final Map<Peer, Batch> batches = new LinkedHashMap<>();

  enum Outcome {
    TAKEN,
    REFUSED,
    UNANSWERED
  }

  private static final class Batch {
    final List<Deliver> messages = new ArrayList<>();
    final List<Consumer<Outcome>> callbacks = new ArrayList<>();
    long bytes;
  }

  Deliveries(TopicsContext context) {
    this.context = context;
  }

  void send(Member member, Deliver message, Consumer<Outcome> done) {
    if (!member.takesBatches) {
      sendAlone(member.node(), message, done);
      return;
    }
    if (batches.isEmpty()) {
      context.later(this::endTurn);
    }
    int bytes = message.message().payload().size();
    Batch batch = batches.get(member.node());
    if (batch == null
        || batch.messages.size() == DeliverAll.MAX
        || batch.bytes + bytes > MAX_BYTES) {
      if (batch != null) {
        sendAll(member.node(), batch);
      }
      batch = new Batch();
      batches.put(member.node(), batch);
    }
    batch.messages.add(message);
    batch.callbacks.add(done);
    batch.bytes += bytes;
  }

  private void endTurn() {
    Map<Peer, Batch> due = new LinkedHashMap<>(batches);
    batches.clear();
    due.forEach(this::sendAll);
  }

  private void sendAlone(Peer to, Deliver message, Consumer<Outcome> done) {
    ask(to, message, response -> done.accept(outcome(response, 0)));
  }

  private void sendAll(Peer to, Batch batch) {
    List<Consumer<Outcome>> callbacks = batch.callbacks;
    ask(
        to,
        callbacks.size() == 1 ? batch.messages.getFirst() : new DeliverAll(batch.messages),
        response -> {
          for (int i = 0; i < callbacks.size(); i++) {
            callbacks.get(i).accept(outcome(response, i));
          }
        });
  }

  private void ask(Peer to, Message request, Consumer<Result<Message>> done) {
    context.routing().ask(to, request, AskOptions.within(GroupDispatcher.LEASE), done);
  }

  private static Outcome outcome(Result<Message> response, int position) {
    return switch (response) {
      case Result.Ok<Message>(DeliverAck _) -> Outcome.TAKEN;
      case Result.Ok<Message>(DeliverAllAck(List<Integer> refused)) ->
          refused.contains(position) ? Outcome.REFUSED : Outcome.TAKEN;
      default -> response.hasFailed(Failure.Kind.REFUSED) ? Outcome.REFUSED : Outcome.UNANSWERED;
    };
  }
}
