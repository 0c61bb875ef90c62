package io.kringle.peers.runtime;

import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.KringlePeers;
import io.kringle.PeerChannel;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.node.spi.Arguments;
import io.kringle.node.spi.CallQueue;
import io.kringle.node.spi.FailureDetails;
import io.kringle.node.spi.ProtocolStack;
import io.kringle.node.spi.admission.Lane;
import io.kringle.node.spi.json.PayloadTypes;
import io.kringle.node.spi.observe.ApiOperation;
import io.kringle.peers.protocol.OutgoingChannel;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Implements {@link PeerChannel} by passing each call to the node's event loop. */
record LiveChannel(
    CallQueue calls, PayloadTypes types, ProtocolStack owner, OutgoingChannel channel, String peer)
    implements PeerChannel {

  @Override
  public KringleFuture<Void> send(byte[] payload) {
    return calls.expose(
        submit("peer_send", payload, channel::send).onLoop().thenAccept(empty -> {}));
  }

  @Override
  public KringleFuture<byte[]> request(byte[] payload, Duration timeout) {
    return calls.validating(() -> {
      Duration limit = Arguments.timeout(timeout);
      return submit(
          "peer_request",
          payload,
          (bytes, sender, done) -> channel.request(bytes, limit, sender, done));
    });
  }

  private interface Transmission {
    void start(Bytes payload, OutgoingChannel.Sender sender, Consumer<Result<Bytes>> done);
  }

  private KringleFuture<byte[]> submit(String name, byte[] payload, Transmission operation) {
    if (Objects.requireNonNull(payload, "the value is null").length
        > KringlePeers.MAX_MESSAGE_BYTES) {
      String reason = payload.length + " bytes exceed the maximum of 900 KiB; use a blob";
      return calls.failed(new KringleException(KringleException.Kind.TOO_LARGE, reason));
    }
    Bytes copy = Arguments.copy(payload);
    AtomicBoolean isCancelled = new AtomicBoolean();
    FailureDetails details = new FailureDetails();
    KringleFuture<byte[]> call =
        calls.ask(
            ApiOperation.of(name),
            Lane.NONE,
            details::exception,
            inOwner(done ->
                operation.start(
                    copy,
                    new OutgoingChannel.Sender(
                        isCancelled::get, (code, body) -> details.serviceError(code, body, types)),
                    result -> done.accept(result.map(b -> b.array().clone())))));
    calls.whenCancelled(call, () -> isCancelled.set(true));
    return call;
  }

  @Override
  public KringleFuture<Void> closed() {
    return CallQueue.harmless(
        calls.expose(
            calls.ask(this.<Boolean>inOwner(channel::onEnd)).onLoop().thenAccept(ended -> {})));
  }

  // Justification: an equal object would not do; it must be the same one.
  @SuppressWarnings("ReferenceEquality")
  private <T> BiConsumer<ProtocolStack, Consumer<Result<T>>> inOwner(
      Consumer<Consumer<Result<T>>> operation) {
    return (stack, done) -> {
      if (stack == owner) {
        operation.accept(done);
      } else {
        done.accept(
            Result.failed(Failure.Kind.UNAVAILABLE, "this node has restarted; connect again"));
      }
    };
  }

  @Override
  public void close() {
    calls.enter(owner, channel::close);
  }
}
