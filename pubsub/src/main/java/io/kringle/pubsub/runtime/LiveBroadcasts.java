package io.kringle.pubsub.runtime;

import io.kringle.BroadcastMessage;
import io.kringle.BroadcastReach;
import io.kringle.KringleBroadcasts;
import io.kringle.KringleFuture;
import io.kringle.Registration;
import io.kringle.common.Bytes;
import io.kringle.common.io.Logs;
import io.kringle.node.spi.ApiFailures;
import io.kringle.node.spi.Arguments;
import io.kringle.node.spi.CallQueue;
import io.kringle.node.spi.Handlers;
import io.kringle.node.spi.MemberOnly;
import io.kringle.node.spi.ProtocolStack;
import io.kringle.node.spi.admission.Lane;
import io.kringle.node.spi.observe.ApiOperation;
import io.kringle.pubsub.protocol.Broadcasts;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.slf4j.Logger;

/**
 * Implements {@link KringleBroadcasts}, with a bounded queue for each listener.
 *
 * @param dropped counts the messages that were dropped because a listener was slow
 */
record LiveBroadcasts(
    CallQueue calls,
    Handlers where,
    MemberOnly memberOnly,
    List<Handler> listeners,
    AtomicLong dropped)
    implements KringleBroadcasts {
  private static final int MAX_WAITING = 1_024;

  /** Their maximum total size. A single message may exceed it. */
  private static final long MAX_WAITING_BYTES = 4 << 20;

  private static final Logger LOG = Logs.get(KringleBroadcasts.class);

  LiveBroadcasts(CallQueue calls, Handlers where, MemberOnly memberOnly) {
    this(calls, where, memberOnly, new CopyOnWriteArrayList<>(), new AtomicLong());
  }

  @Override
  public KringleBroadcasts onLoop() {
    return new LiveBroadcasts(calls, where.onLoop(), memberOnly, listeners, dropped);
  }

  @Override
  public Registration listen(Consumer<BroadcastMessage> handler) {
    Handler added = new Handler(Objects.requireNonNull(handler, "the handler is null"), where);
    memberOnly.require("a client receives no broadcasts; subscribe to a topic instead");
    synchronized (listeners) {
      if (listeners.size() >= MAX_LISTENERS) {
        throw new IllegalStateException(
            MAX_LISTENERS + " broadcast handlers are already registered, which is the maximum");
      }
      listeners.add(added);
    }
    return () -> listeners.remove(added);
  }

  @Override
  public KringleFuture<BroadcastReach> broadcast(byte[] payload, Duration timeout) {
    return calls.validating(() -> {
      Bytes bytes = Arguments.copy(payload);
      Arguments.timeout(timeout);
      long begun = calls.nanos();
      return calls.ask(
          ApiOperation.of("broadcast"),
          new Lane("broadcast", null, timeout, true),
          ApiFailures::of,
          (stack, done) ->
              TopicsLayer.broadcasts(stack).broadcast(bytes, calls.timeLeft(begun, timeout), done));
    });
  }

  @Override
  public KringleFuture<Integer> flood(byte[] payload, int hops) {
    Bytes bytes = Arguments.copy(payload);
    return calls.ask(
        "flood", (stack, done) -> TopicsLayer.broadcasts(stack).flood(bytes, hops, done));
  }

  void attach(ProtocolStack stack) {
    TopicsLayer.broadcasts(stack).listen(this::heard);
  }

  private void heard(Broadcasts.Received heard) {
    if (listeners.isEmpty()) {
      return;
    }
    BroadcastMessage message =
        new BroadcastMessage(heard.origin().id().toString(), heard.payload().array());
    for (Handler each : listeners) {
      if (!each.offer(message)) {
        drop();
      }
    }
  }

  /** Logs one line for a burst. */
  private void drop() {
    long before = dropped.getAndIncrement();
    if (before % MAX_WAITING == 0) {
      LOG.warn("a broadcast handler is too slow: {} messages were dropped", before + 1);
    }
  }

  /** A registration of a listener; the same listener may have several. */
  static final class Handler {
    private final Consumer<BroadcastMessage> handler;
    private final Executor lane;
    private final AtomicInteger waiting = new AtomicInteger();
    private final AtomicLong waitingBytes = new AtomicLong();

    private Handler(Consumer<BroadcastMessage> handler, Handlers where) {
      this.handler = handler;
      this.lane = where.forListener("a handler of broadcasts");
    }

    /** Called in steps of the node only. */
    private boolean offer(BroadcastMessage message) {
      int size = message.payload().length;
      boolean isAlone = waiting.get() == 0;
      if (!isAlone
          && (waiting.get() >= MAX_WAITING || waitingBytes.get() + size > MAX_WAITING_BYTES)) {
        return false;
      }
      waiting.incrementAndGet();
      waitingBytes.addAndGet(size);
      lane.execute(() -> {
        waiting.decrementAndGet();
        waitingBytes.addAndGet(-size);
        handler.accept(message);
      });
      return true;
    }
  }
}
