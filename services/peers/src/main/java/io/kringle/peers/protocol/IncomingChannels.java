package io.kringle.peers.protocol;

import static io.kringle.peers.messages.ChannelMessage.WINDOW;
import static io.kringle.peers.messages.ChannelMessage.WINDOW_BYTES;

import io.kringle.KringlePeers;
import io.kringle.common.Bytes;
import io.kringle.common.HeapShares;
import io.kringle.common.Invariant;
import io.kringle.common.Timer;
import io.kringle.node.spi.MetricsSnapshot;
import io.kringle.peers.PeersConfig;
import io.kringle.peers.messages.ChannelMessage;
import io.kringle.peers.messages.ChannelMessage.Outcome;
import io.kringle.ring.Id;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Receives the ordered message streams (channels) that other nodes send to this node. Each hands
 * its payloads to the application in order, one at a time, and keeps their outcomes until the
 * sender confirms them.
 *
 * <p>A sender is not trusted to respect the window. Payloads beyond it, or beyond the memory of the
 * node or the sender's share of it, are dropped; a correct sender sends them again.
 */
final class IncomingChannels {
  static final int MAX_PER_PEER = 64;
  private static final int PEER_SHARE = 4;
  private static final int CHECKS_PER_TIMEOUT = 8;

  /** The memory charged for a payload in addition to its bytes. */
  private static final int OVERHEAD = 128;

  private static final long RESEND_INTERVAL_NANOS = Duration.ofMillis(100).toNanos();

  private final World world;
  private final PeerDialer dialer;
  private final PeersConfig config;
  private final long maxBytes;
  private final PayloadHandler handler;
  private final Map<Id, Sender> senders = new LinkedHashMap<>();
  private int count;
  private long bytes;
  private long handledTotal;
  private boolean stopped;

  /** The channels of one peer, and the memory that they use. */
  private static final class Sender {
    final Map<Long, Channel> channels = new LinkedHashMap<>();
    long bytes;
  }

  IncomingChannels(World world, PeerDialer dialer, PeersConfig config, PayloadHandler handler) {
    this.world = world;
    this.dialer = dialer;
    this.config = config;
    maxBytes = Math.min(config.maxBufferBytes(), HeapShares.PEER_MESSAGES.of(world.maxHeapBytes()));
    this.handler = handler;
  }

  void open(Id peer, long number) {
    Sender sender = senders.getOrDefault(peer, new Sender());
    Channel channel = sender.channels.get(number);
    if (channel == null
        && !stopped
        && count < PeersConfig.MAX_CHANNELS
        && sender.channels.size() < MAX_PER_PEER) {
      channel = new Channel(peer, sender, number);
      senders.put(peer, sender);
      sender.channels.put(number, channel);
      count++;
      channel.expire();
    }
    dialer.send(
        peer,
        channel == null || channel.closed
            ? new ChannelMessage.Reset(number)
            : new ChannelMessage.Opened(number, channel.token));
  }

  void data(Id peer, ChannelMessage.Data data) {
    Channel channel = find(peer, data.channel(), data.token());
    if (channel != null) {
      channel.confirm(data.confirmed());
      channel.accept(data);
      channel.dispatch();
    }
  }

  void poll(Id peer, ChannelMessage.Poll poll) {
    Channel channel = find(peer, poll.channel(), poll.token());
    if (channel != null) {
      channel.confirm(poll.confirmed());
      channel.report(poll);
      channel.dispatch();
    }
  }

  void close(Id peer, ChannelMessage.Close close) {
    Channel channel = find(peer, close.channel(), close.token());
    if (channel != null) {
      channel.close();
    }
  }

  /** Returns an open channel, or tells the sender that there is none. */
  private @Nullable Channel find(Id peer, long number, long token) {
    Sender sender = senders.get(peer);
    Channel channel = sender == null ? null : sender.channels.get(number);
    if (channel == null || channel.closed || channel.token != token) {
      dialer.send(peer, new ChannelMessage.Reset(number));
      return null;
    }
    channel.lastHeard = world.now();
    return channel;
  }

  /** Resets all channels, and accepts no new ones. */
  void stop() {
    stopped = true;
    for (Channel channel : all()) {
      dialer.send(channel.peer, new ChannelMessage.Reset(channel.number));
      channel.close();
    }
  }

  private List<Channel> all() {
    return senders.values().stream().flatMap(each -> each.channels.values().stream()).toList();
  }

  void metrics(MetricsSnapshot metrics) {
    metrics
        .gauge("peers.channels.incoming", count)
        .gauge("peers.buffered.bytes", (double) bytes)
        .counter("peers.messages.received", handledTotal);
  }

  void checkInvariants() {
    long sum = 0;
    for (Channel channel : all()) {
      sum += channel.queuedBytes + channel.outcomeBytes;
      Invariant.holds(
          channel.unhandled() + channel.outcomes.size() <= WINDOW, "a channel exceeds its window");
    }
    Invariant.holds(sum == bytes, "the memory of incoming channels is miscounted");
  }

  private final class Channel {
    final Id peer;
    final Sender sender;
    final long number;
    final PayloadHandler.Inbox inbox;
    final long token = world.random().nextLong();

    /** The payloads in the inbox, from number {@code handled + 1} on. */
    final Deque<ChannelMessage.Data> submitted = new ArrayDeque<>();

    /** The payloads that follow {@code submitted}. */
    final Deque<ChannelMessage.Data> queue = new ArrayDeque<>();

    /** The unconfirmed outcomes, up to {@code handled}. */
    final Deque<ChannelMessage.Handled> outcomes = new ArrayDeque<>();

    Timer timer = Timer.NONE;
    long lastHeard = world.now();
    long lastResend = lastHeard - RESEND_INTERVAL_NANOS;
    long handled;
    long queuedBytes;
    long outcomeBytes;

    boolean closed;

    Channel(Id peer, Sender sender, long number) {
      this.peer = peer;
      this.sender = sender;
      this.number = number;
      inbox = handler.open(peer);
    }

    /** Returns the number of payloads that have no outcome yet. */
    int unhandled() {
      return submitted.size() + queue.size();
    }

    /** Whether the given multiple of the memory limits is reached. */
    boolean isFull(int factor) {
      return bytes / factor >= maxBytes || sender.bytes * PEER_SHARE / factor >= maxBytes;
    }

    void charge(long forQueue, long forOutcomes) {
      queuedBytes += forQueue;
      outcomeBytes += forOutcomes;
      sender.bytes += forQueue + forOutcomes;
      bytes += forQueue + forOutcomes;
    }

    void accept(ChannelMessage.Data data) {
      if (data.number() == handled + unhandled() + 1
          && unhandled() + outcomes.size() < WINDOW
          && queuedBytes < WINDOW_BYTES + (long) WINDOW * OVERHEAD
          && !isFull(1)) {
        queue.add(data);
        charge(cost(data.payload()), 0);
      }
    }

    void confirm(long confirmed) {
      while (!outcomes.isEmpty() && outcomes.element().number() <= confirmed) {
        charge(0, -cost(outcomes.remove().payload()));
      }
    }

    void report(ChannelMessage.Poll poll) {
      if (poll.resend() && world.now() - lastResend >= RESEND_INTERVAL_NANOS) {
        lastResend = world.now();
        outcomes.forEach(outcome -> dialer.send(peer, outcome));
      }
      sendProgress(poll.poll(), poll.sent());
    }

    void sendProgress(long poll, long sent) {
      long received = handled + unhandled();
      dialer.send(
          peer, new ChannelMessage.Progress(number, poll, sent, received, handled, isFull(1)));
    }

    /**
     * Messages are submitted at once, which saves a round trip to the handler's thread for each. A
     * request waits for all earlier outcomes, since its response needs memory.
     */
    void dispatch() {
      while (!queue.isEmpty()
          && outcomeBytes < WINDOW_BYTES
          && (submitted.isEmpty() || !queue.element().request())) {
        ChannelMessage.Data data = queue.remove();
        submitted.add(data);
        inbox.submit(data.request(), data.payload(), this::finish);
      }
    }

    void finish(Outcome outcome, Bytes response) {
      charge(-cost(submitted.remove().payload()), 0);
      if (closed) {
        close();
        return;
      }
      handledTotal++;
      handled++;
      ChannelMessage.Handled result;
      if (response.size() > KringlePeers.MAX_MESSAGE_BYTES) {
        result =
            new ChannelMessage.Handled(number, handled, Outcome.RESPONSE_TOO_LARGE, Bytes.EMPTY);
      } else if (response.size() > 0 && isFull(2)) {
        // Small requests for large responses that are never confirmed must not exhaust the heap.
        result = new ChannelMessage.Handled(number, handled, Outcome.RESPONSE_DROPPED, Bytes.EMPTY);
      } else {
        result = new ChannelMessage.Handled(number, handled, outcome, response);
      }
      outcomes.add(result);
      charge(0, cost(result.payload()));
      dialer.send(peer, result);
      if (outcome == Outcome.OK) {
        dialer.used(peer);
      }
      dispatch();
    }

    void expire() {
      long timeout = config.channelTimeout().toNanos();
      long interval = timeout / CHECKS_PER_TIMEOUT;
      if (world.now() - lastHeard >= interval && world.links().isHeldUp(peer)) {
        // The sender's polls wait behind a large message, so it needs a sign of life too.
        lastHeard = world.now();
        sendProgress(0, 0);
      }
      long left = timeout - (world.now() - lastHeard);
      if (left > 0) {
        timer = world.after(Duration.ofNanos(Math.min(left, interval)), this::expire);
      } else {
        close();
      }
    }

    /** A channel counts until its handler returns, so that reopening evades no limit. */
    void close() {
      closed = true;
      timer.cancel();
      inbox.cancel();
      if (submitted.isEmpty()) {
        charge(-queuedBytes, -outcomeBytes);
        sender.channels.remove(number);
        count--;
        if (sender.channels.isEmpty()) {
          senders.remove(peer);
        }
      }
    }
  }

  private static long cost(Bytes payload) {
    return (long) payload.size() + OVERHEAD;
  }
}
