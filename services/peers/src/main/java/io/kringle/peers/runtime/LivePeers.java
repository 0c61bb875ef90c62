package io.kringle.peers.runtime;

import io.kringle.KringleFuture;
import io.kringle.KringlePeers;
import io.kringle.PeerChannel;
import io.kringle.PeerInfo;
import io.kringle.PeerMessage;
import io.kringle.Registration;
import io.kringle.ServiceException;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.node.spi.ApiFailures;
import io.kringle.node.spi.CallQueue;
import io.kringle.node.spi.FeatureRuntime;
import io.kringle.node.spi.Handlers;
import io.kringle.node.spi.NodeContext;
import io.kringle.node.spi.ProtocolStack;
import io.kringle.node.spi.ServiceErrors;
import io.kringle.peers.PeersConfig;
import io.kringle.peers.messages.ChannelMessage.Handled;
import io.kringle.peers.messages.ChannelMessage.Outcome;
import io.kringle.peers.protocol.PayloadHandler;
import io.kringle.peers.protocol.PeerDirectory;
import io.kringle.peers.protocol.PeersLayer;
import io.kringle.ring.Id;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Implements {@link KringlePeers} on a running node, and runs the application's handlers. */
final class LivePeers implements KringlePeers, FeatureRuntime {
  private final NodeContext context;
  private final CallQueue calls;
  private final Handlers handlers;
  private final Optional<PeerDirectoryFile> file;
  private final Optional<PeerStore> store;
  private final AtomicReference<@Nullable Handler> messageHandler = new AtomicReference<>();
  private final AtomicReference<@Nullable Handler> requestHandler = new AtomicReference<>();

  /** Loaded when the data directory is locked, and kept across restarts of the layer. */
  private @Nullable PeerDirectory directory;

  private interface Handler extends Function<PeerMessage, Bytes> {}

  private record Received(String sender, Bytes content) implements PeerMessage {
    @Override
    public byte[] payload() {
      return content.array().clone();
    }
  }

  LivePeers(NodeContext context) {
    this.context = context;
    calls = context.calls();
    handlers = context.handlers();
    file = context.dataDirectory().map(PeerDirectoryFile::new);
    // A pool of its own, so that blocked handlers do not delay the file.
    store = file.map(each -> new PeerStore(each, context.handlers().inOrder("peer file")));
  }

  @Override
  public Map<Class<?>, Object> apis() {
    return Map.of(KringlePeers.class, this);
  }

  @Override
  public void attach(ProtocolStack stack) {
    if (directory == null) {
      directory =
          new PeerDirectory(
              context.settings().get(PeersConfig.class),
              context.loopClock()::now,
              file.map(PeerDirectoryFile::read).orElse(List.of()),
              entries -> store.ifPresent(each -> each.save(entries)));
    }
    layer(stack).attach(directory, sender -> new OrderedInbox(stack, sender.toString()));
  }

  /** Runs the handlers for one channel on the handler pool. */
  private final class OrderedInbox implements PayloadHandler.Inbox {
    private final Executor lane = handlers.inOrder("peer handler");
    private final ProtocolStack stack;
    private final String sender;
    private volatile boolean cancelled;

    OrderedInbox(ProtocolStack stack, String sender) {
      this.stack = stack;
      this.sender = sender;
    }

    @Override
    public void submit(boolean request, Bytes payload, BiConsumer<Outcome, Bytes> done) {
      BiConsumer<Outcome, Bytes> onLoop =
          (outcome, response) -> calls.enter(stack, () -> done.accept(outcome, response));
      lane.execute(() -> handle(request, payload, onLoop));
    }

    private void handle(boolean request, Bytes payload, BiConsumer<Outcome, Bytes> done) {
      Handler handler = (request ? requestHandler : messageHandler).get();
      if (handler == null || cancelled) {
        done.accept(Outcome.NO_HANDLER, Bytes.EMPTY);
        return;
      }
      Handlers.call(
          () -> respond(handler, payload, done),
          thrown -> done.accept(Outcome.HANDLER_FAILED, Bytes.utf8(ApiFailures.reason(thrown))));
    }

    /** Catches an expected error, because the pool logs whatever a handler throws. */
    private void respond(Handler handler, Bytes payload, BiConsumer<Outcome, Bytes> done) {
      try {
        done.accept(Outcome.OK, handler.apply(new Received(sender, payload)));
      } catch (ServiceException | CompletionException thrown) {
        done.accept(
            Outcome.SERVICE_ERROR,
            ServiceErrors.outcome(
                thrown,
                context.payloadTypes(),
                Handled::error,
                bug -> {
                  throw new CompletionException(bug);
                }));
      }
    }

    @Override
    public void cancel() {
      cancelled = true;
    }
  }

  @Override
  public KringleFuture<PeerChannel> connect(String id) {
    KringleFuture<PeerChannel> opening =
        withPeer(
            id,
            (stack, peer, done) ->
                layer(stack)
                    .connect(
                        peer,
                        opened ->
                            done.accept(
                                opened.map(channel ->
                                    new LiveChannel(
                                        calls,
                                        context.payloadTypes(),
                                        stack,
                                        channel,
                                        peer.toString())))));
    return calls.own(CallQueue.harmless(opening), PeerChannel::close);
  }

  @Override
  public Registration onMessage(Consumer<PeerMessage> handler) {
    Objects.requireNonNull(handler, "the handler is null");
    return register(
        messageHandler,
        "message",
        message -> {
          handler.accept(message);
          return Bytes.EMPTY;
        });
  }

  @Override
  public Registration onRequest(Function<PeerMessage, byte[]> handler) {
    Objects.requireNonNull(handler, "the handler is null");
    return register(
        requestHandler,
        "request",
        request ->
            Bytes.of(Objects.requireNonNull(handler.apply(request), "it returned null").clone()));
  }

  private static Registration register(
      AtomicReference<@Nullable Handler> slot, String kind, Handler handler) {
    if (!slot.compareAndSet(null, handler)) {
      throw new IllegalStateException(
          "this node already has a " + kind + " handler; close it first");
    }
    return () -> slot.compareAndSet(handler, null);
  }

  @Override
  public KringleFuture<Void> remember(String id) {
    KringleFuture<Boolean> added =
        withPeer(id, (stack, peer, done) -> done.accept(layer(stack).remember(peer)));
    return calls.expose(stored(added).onLoop().thenAccept(isAdded -> {}));
  }

  @Override
  public KringleFuture<Boolean> forget(String id) {
    return stored(
        withPeer(id, (stack, peer, done) -> done.accept(Result.ok(layer(stack).forget(peer)))));
  }

  /** Completes like a change, once it is in the file, and on the usual thread of callbacks. */
  private KringleFuture<Boolean> stored(KringleFuture<Boolean> change) {
    return calls.expose(
        change
            .onLoop()
            .thenCompose(result ->
                store
                    .map(PeerStore::written)
                    .orElse(CompletableFuture.completedFuture(null))
                    .thenCompose(
                        // The change has been made, even if the node has closed since.
                        written ->
                            calls.read(stack -> result).onLoop().exceptionally(closed -> result))));
  }

  @Override
  public KringleFuture<List<PeerInfo>> list() {
    return CallQueue.harmless(calls.read(stack -> layer(stack).list()));
  }

  @Override
  public void close() {
    store.ifPresent(PeerStore::flush);
  }

  private interface Operation<T> {
    void run(ProtocolStack stack, Id peer, Consumer<Result<T>> done);
  }

  private <T> KringleFuture<T> withPeer(String id, Operation<T> operation) {
    return calls.validating(() -> {
      Id peer = Id.ofHex(Objects.requireNonNull(id, "the id is null"));
      return calls.ask((stack, done) -> {
        if (peer.equals(stack.ring().self().id())) {
          done.accept(Result.failed(Failure.Kind.INVALID, id + " is this node's own id"));
        } else {
          operation.run(stack, peer, done);
        }
      });
    });
  }

  private static PeersLayer layer(ProtocolStack stack) {
    return stack.layer(PeersLayer.class);
  }
}
