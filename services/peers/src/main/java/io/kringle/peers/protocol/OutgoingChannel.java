package io.kringle.peers.protocol;

import static io.kringle.peers.messages.ChannelMessage.WINDOW;
import static io.kringle.peers.messages.ChannelMessage.WINDOW_BYTES;

import io.kringle.common.Bytes;
import io.kringle.common.Callbacks;
import io.kringle.common.Failure;
import io.kringle.common.Failure.Kind;
import io.kringle.common.Result;
import io.kringle.common.Timer;
import io.kringle.node.spi.admission.Backlog;
import io.kringle.node.spi.admission.CallWindows;
import io.kringle.peers.PeersConfig;
import io.kringle.peers.messages.ChannelMessage;
import io.kringle.ring.Id;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Sends an ordered stream of messages to one peer, and keeps each until its outcome arrives.
 *
 * <p>Losses are found by polling, as in SSCOP (ITU-T Q.2110), not by a retransmission timer. A
 * connection keeps the order, so whatever was sent before a poll and is missing from the response
 * is lost. A slow path or handler therefore never causes a retransmission.
 */
public final class OutgoingChannel {
  private static final int MAX_QUEUED = 4096;
  private static final long MAX_QUEUED_BYTES = 16 << 20;
  private static final int MAX_REASON_LENGTH = 500;
  private static final Duration DIAL_TICK = Duration.ofMillis(20);
  private static final Duration TICK = Duration.ofMillis(200);
  private static final long KEEP_ALIVE_NANOS = Duration.ofSeconds(2).toNanos();

  private final World world;
  private final PeerDialer dialer;
  private final PeersConfig config;
  private final Counters counters;
  private final Id peer;
  private final long channel;

  /** The payloads from number {@code confirmed + 1} on, each sent at least once. */
  private final Deque<Pending> inFlight = new ArrayDeque<>();

  private final Deque<Pending> waiting = new ArrayDeque<>();
  private final Backlog backlog = new Backlog();
  private final List<Consumer<Result<Boolean>>> endListeners = new ArrayList<>();

  /** Null once the channel is open, or has failed to open. */
  private @Nullable Consumer<Result<OutgoingChannel>> opening;

  private @Nullable Result<Boolean> end;
  private Timer timer = Timer.NONE;
  private boolean closing;
  private long token;
  private long confirmed;
  private long inFlightBytes;
  private long queuedBytes;

  /** The size of the responses that the receiver keeps because it has not seen them confirmed. */
  private long unreportedBytes;

  private long lastHeard;
  private long polls;

  /** The responses to polls up to this one predate the last retransmission. */
  private long repairedAt;

  /** Since when the peer has had the first payload in flight to handle. */
  private long busySince;

  /**
   * A payload without an outcome.
   *
   * @param within the timeout of a request, or the wait that shows an overload for a message
   */
  private record Pending(
      boolean request,
      Bytes payload,
      long since,
      long within,
      Sender sender,
      Consumer<Result<Bytes>> done) {}

  /**
   * The caller of one message or request.
   *
   * @param onError turns the code and the body of an expected error into the result
   */
  public record Sender(
      BooleanSupplier isCancelled, BiFunction<String, Bytes, Result<Bytes>> onError) {}

  /** Counts the events of all outgoing channels of a node, for its metrics. */
  static final class Counters {
    long sent;
    long resent;
    long failed;
  }

  OutgoingChannel(
      World world,
      PeerDialer dialer,
      PeersConfig config,
      Counters counters,
      Id peer,
      long channel) {
    this.world = world;
    this.dialer = dialer;
    this.config = config;
    this.counters = counters;
    this.peer = peer;
    this.channel = channel;
  }

  void open(Consumer<Result<OutgoingChannel>> done) {
    opening = done;
    lastHeard = world.now();
    tick();
  }

  /**
   * Sends a message, unless it is cancelled while it waits. {@code done} receives an empty payload
   * when the peer has handled it.
   */
  public void send(Bytes payload, Sender sender, Consumer<Result<Bytes>> done) {
    long within = config.channelTimeout().toNanos();
    enqueue(new Pending(false, payload, world.now(), within, sender, done));
  }

  /** Sends a request, unless it times out or is cancelled while it waits. */
  public void request(
      Bytes payload, Duration timeout, Sender sender, Consumer<Result<Bytes>> done) {
    String reason =
        "node " + peer.brief() + " did not respond within " + timeout.toMillis() + " ms";
    Failure late = Failure.of(Kind.TIMEOUT, reason);
    Consumer<Result<Bytes>> timed = Callbacks.within(world, timeout, late, done);
    enqueue(new Pending(true, payload, world.now(), timeout.toNanos(), sender, timed));
  }

  /** Closes the channel once all its payloads have an outcome. */
  public void close() {
    closing = true;
    flush();
  }

  /** Calls a listener when the channel has been closed or has failed. */
  public void onEnd(Consumer<Result<Boolean>> listener) {
    if (end == null) {
      endListeners.add(listener);
    } else {
      listener.accept(end);
    }
  }

  private void enqueue(Pending pending) {
    int size = pending.payload().size();
    if (end instanceof Result.Failed<Boolean> failed && !closing) {
      pending.done().accept(Result.failed(failed.failure()));
    } else if (closing) {
      pending.done().accept(Result.failed(Kind.CLOSED, "the channel is closed"));
    } else if (inFlight.size() + waiting.size() >= MAX_QUEUED
        || queuedBytes + size > MAX_QUEUED_BYTES
        || backlog.isTooLong(inFlight.size() + waiting.size(), 1, pending.within())) {
      String advice = " is full; wait until earlier messages are acknowledged";
      pending
          .done()
          .accept(Result.failed(Kind.OVERLOADED, "the channel to node " + peer.brief() + advice));
    } else {
      waiting.add(pending);
      queuedBytes += size;
      flush();
    }
  }

  private void flush() {
    while (!waiting.isEmpty() && inFlight.size() < WINDOW && inFlightBytes < WINDOW_BYTES) {
      if (isUnwanted(waiting.element())) {
        drop(waiting.remove());
      } else if (transmit(sent() + 1, waiting.element())) {
        busySince = inFlight.isEmpty() ? world.now() : busySince;
        inFlightBytes += waiting.element().payload().size();
        inFlight.add(waiting.remove());
        counters.sent++;
      } else {
        break;
      }
    }
    if (waiting.isEmpty() && inFlight.isEmpty()) {
      backlog.emptied();
    }
    if (closing && end == null && waiting.isEmpty() && inFlight.isEmpty()) {
      finish(Result.ok(true));
    }
  }

  private boolean isOverdue(Pending pending) {
    return world.now() - pending.since() >= pending.within();
  }

  private boolean isUnwanted(Pending pending) {
    return pending.sender().isCancelled().getAsBoolean()
        || (pending.request() && isOverdue(pending));
  }

  /** The timer of a request reports its timeout. */
  private void drop(Pending pending) {
    queuedBytes -= pending.payload().size();
    if (pending.sender().isCancelled().getAsBoolean()) {
      pending.done().accept(Result.failed(CallWindows.CANCELLED));
    }
  }

  /** Notices an overload, and frees the room of the payloads that will not be sent. */
  private void sweep() {
    if (Stream.concat(inFlight.stream(), waiting.stream()).anyMatch(this::isOverdue)) {
      backlog.timedOut();
    }
    List<Pending> unwanted = new ArrayList<>();
    waiting.removeIf(pending -> isUnwanted(pending) && unwanted.add(pending));
    if (!unwanted.isEmpty()) {
      unwanted.forEach(this::drop);
      flush();
    }
  }

  private long sent() {
    return confirmed + inFlight.size();
  }

  private boolean transmit(long number, Pending pending) {
    return dialer.send(
        peer,
        new ChannelMessage.Data(
            channel, token, number, confirmed, pending.request(), pending.payload()));
  }

  private void poll(boolean resend) {
    unreportedBytes = 0;
    dialer.send(peer, new ChannelMessage.Poll(channel, token, ++polls, sent(), confirmed, resend));
  }

  private void tick() {
    if (opening == null && world.links().isHeldUp(peer)) {
      lastHeard = world.now();
    }
    long silence = world.now() - lastHeard;
    Duration next = TICK;
    if (opening != null) {
      if (silence >= config.connectTimeout().toNanos()) {
        fail(Kind.UNAVAILABLE, "cannot reach node " + peer + ": " + dialer.obstacle(peer));
        return;
      }
      dialer.dial(peer);
      if (!dialer.send(peer, new ChannelMessage.Open(channel))) {
        next = DIAL_TICK;
      }
    } else if (silence >= config.channelTimeout().toNanos()) {
      String time = config.channelTimeout().toSeconds() + " s (kringle.peers.channel-timeout)";
      fail(Kind.UNAVAILABLE, "node " + peer.brief() + " has been silent for " + time);
      return;
    } else if (!inFlight.isEmpty() || !waiting.isEmpty() || silence >= KEEP_ALIVE_NANOS) {
      dialer.dial(peer);
      poll(false);
    }
    timer = world.after(next, this::tick);
    sweep();
  }

  void received(ChannelMessage message) {
    lastHeard = world.now();
    Consumer<Result<OutgoingChannel>> opener = opening;
    if (opener != null) {
      if (message instanceof ChannelMessage.Opened opened) {
        token = opened.token();
        opening = null;
        opener.accept(Result.ok(this));
      } else if (message instanceof ChannelMessage.Denied denied) {
        fail(Kind.PERMISSION_DENIED, denied.reason());
      } else {
        fail(Kind.OVERLOADED, "node " + peer.brief() + " accepts no more channels");
      }
    } else if (message instanceof ChannelMessage.Handled handled) {
      handled(handled);
    } else if (message instanceof ChannelMessage.Progress progress) {
      repair(progress);
      flush();
    } else if (message instanceof ChannelMessage.Reset) {
      String cause = " has stopped, restarted or timed the channel out; connect again";
      fail(Kind.UNAVAILABLE, "node " + peer.brief() + cause);
    }
  }

  private void handled(ChannelMessage.Handled handled) {
    if (inFlight.isEmpty() || handled.number() != confirmed + 1) {
      return;
    }
    Pending pending = inFlight.remove();
    confirmed++;
    backlog.served(world.now() - busySince);
    busySince = world.now();
    inFlightBytes -= pending.payload().size();
    queuedBytes -= pending.payload().size();
    unreportedBytes += handled.payload().size();
    if (unreportedBytes >= WINDOW_BYTES / 2) {
      poll(false);
    }
    dialer.used(peer);
    pending.done().accept(result(handled, pending));
    flush();
  }

  private Result<Bytes> result(ChannelMessage.Handled handled, Pending pending) {
    String kind = pending.request() ? "request" : "message";
    return switch (handled.outcome()) {
      case OK -> Result.ok(handled.payload());
      case NO_HANDLER -> failed(Kind.NO_SERVICE, "has no " + kind + " handler");
      case HANDLER_FAILED -> {
        String reason = handled.payload().toUtf8();
        int length = Math.min(reason.length(), MAX_REASON_LENGTH);
        yield failed(
            Kind.REFUSED, "failed to handle the " + kind + ": " + reason.substring(0, length));
      }
      case SERVICE_ERROR -> handled.readError(pending.sender().onError());
      case RESPONSE_TOO_LARGE -> failed(Kind.TOO_LARGE, "produced a response of more than 900 KiB");
      case RESPONSE_DROPPED ->
          failed(Kind.OUTCOME_UNKNOWN, "had no memory for the response (kringle.peers.max-buffer)");
    };
  }

  private Result<Bytes> failed(Kind kind, String predicate) {
    return Result.failed(kind, "node " + peer.brief() + " " + predicate);
  }

  private void repair(ChannelMessage.Progress progress) {
    boolean dataLost = progress.received() < progress.sent() && !progress.full();
    boolean outcomesLost = progress.handled() > confirmed;
    if (progress.poll() <= repairedAt || progress.poll() > polls || !(dataLost || outcomesLost)) {
      return;
    }
    if (dataLost) {
      long number = confirmed;
      for (Pending pending : inFlight) {
        if (++number > progress.received()) {
          if (!transmit(number, pending)) {
            break;
          }
          counters.resent++;
        }
      }
    }
    if (outcomesLost) {
      poll(true);
    }
    // Includes the poll just sent, so that a peer cannot cause more than one repair per tick.
    repairedAt = polls;
  }

  /** Ends the channel. Payloads in flight may have been handled; the others have not. */
  void fail(Kind kind, String reason) {
    Failure failure = Failure.of(kind, reason);
    counters.failed++;
    finish(Result.failed(failure));
    while (!inFlight.isEmpty()) {
      inFlight.remove().done().accept(Result.failed(Kind.OUTCOME_UNKNOWN, reason));
    }
    while (!waiting.isEmpty()) {
      waiting.remove().done().accept(Result.failed(failure));
    }
    if (opening != null) {
      opening.accept(Result.failed(failure));
      opening = null;
    }
  }

  private void finish(Result<Boolean> result) {
    end = result;
    timer.cancel();
    dialer.send(peer, new ChannelMessage.Close(channel, token));
    endListeners.forEach(listener -> listener.accept(result));
    endListeners.clear();
  }
}
