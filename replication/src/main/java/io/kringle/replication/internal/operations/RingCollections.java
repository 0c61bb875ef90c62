package io.kringle.replication.internal.operations;

import io.kringle.replication.ItemCollections;
import io.kringle.replication.internal.ReplicationContext;
import io.kringle.replication.internal.leading.RecordService;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.CollectionMessage;
import io.kringle.replication.messages.OpId;
import io.kringle.ring.Bytes;
import io.kringle.ring.DeferredCalls;
import io.kringle.ring.Failure;
import io.kringle.ring.Id;
import io.kringle.ring.MalformedMessageException;
import io.kringle.ring.Message;
import io.kringle.ring.Result;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** The ring's shelves as one node reaches them, and changes those that it leads. */
public final class RingCollections implements ItemCollections {
  private final ReplicationContext node;
  private final OperationClient client;
  private final OperationServer server;
  private final long session;

  /** A handler on this node may answer within a call of its own. */
  private final DeferredCalls callbacks;

  private long changes;

  public RingCollections(ReplicationContext node, OperationClient client, OperationServer server) {
    this.node = node;
    this.client = client;
    this.server = server;
    this.session = node.world.random().nextLong();
    this.callbacks = new DeferredCalls(node.world);
  }

  @Override
  public void ask(Id shelf, Message question, Duration timeout, Consumer<Result<Message>> done) {
    ask(shelf, question, false, timeout, done);
  }

  @Override
  public void askHeld(
      Id shelf, Message question, Duration timeout, Consumer<Result<Message>> done) {
    ask(shelf, question, true, timeout, done);
  }

  private void ask(
      Id shelf,
      Message question,
      boolean isHeld,
      Duration timeout,
      Consumer<Result<Message>> done) {
    Bytes encoded = Bytes.of(node.codec.encode(question));
    client.carryOut(
        shelf,
        new CollectionMessage.CollectionRequest(shelf, encoded, isHeld),
        timeout,
        result -> callbacks.add(() -> done.accept(result.then(this::answer))));
  }

  private Result<Message> answer(ClientMessage.Reply reply) {
    try {
      return OperationClient.as(
          CollectionMessage.CollectionReply.class,
          told -> node.codec.decode(told.answer().array()),
          reply);
    } catch (MalformedMessageException unreadable) {
      return Result.failed(
          Failure.Kind.INVALID, "the handler's answer cannot be read: " + unreadable.getMessage());
    }
  }

  @Override
  public Optional<Term> term(Id shelf) {
    return server.term(shelf);
  }

  @Override
  public long time(Id shelf) {
    return server.settled(shelf).map(RecordService::time).orElse(0L);
  }

  @Override
  public Optional<Bytes> item(Id shelf, String key) {
    return server.settled(shelf).flatMap(here -> here.item(shelf, key));
  }

  @Override
  public List<Item> items(Id shelf, String after, int maxBytes) {
    return server.settled(shelf).map(here -> here.items(shelf, after, maxBytes)).orElse(List.of());
  }

  @Override
  public Optional<Failure> change(Id shelf, Change change, Consumer<Boolean> done) {
    Optional<RecordService> here = server.settled(shelf);
    return here.isPresent()
        ? here.get()
            .change(
                new OpId(session, changes++),
                shelf,
                change,
                isDecided -> callbacks.add(() -> done.accept(isDecided)))
        : Optional.of(Failure.of(Failure.Kind.UNAVAILABLE, "this node does not lead the shelf"));
  }

  @Override
  public void register(Kind kind, Handler handler) {
    node.shelfHandlers.register(kind, handler);
  }
}
