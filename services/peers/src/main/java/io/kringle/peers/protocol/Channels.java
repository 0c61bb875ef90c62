package io.kringle.peers.protocol;

import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.node.spi.MetricsSnapshot;
import io.kringle.peers.PeersConfig;
import io.kringle.peers.messages.ChannelMessage;
import io.kringle.ring.Id;
import io.kringle.ring.World;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Holds the channels of a node, and passes each {@link ChannelMessage} to its channel. */
final class Channels {
  private final World world;
  private final PeerNetwork network;
  private final PeersConfig config;
  private final IncomingChannels incoming;
  private final Map<Key, OutgoingChannel> outgoing = new LinkedHashMap<>();
  private final ChannelCounters counters = new ChannelCounters();

  private record Key(Id peer, long channel) {}

  Channels(World world, PeerNetwork network, PeersConfig config, PayloadHandler handler) {
    this.world = world;
    this.network = network;
    this.config = config;
    incoming = new IncomingChannels(world, network, config, handler);
  }

  void connect(Id peer, Consumer<Result<OutgoingChannel>> done) {
    if (outgoing.size() >= PeersConfig.MAX_CHANNELS) {
      String reason = outgoing.size() + " channels are already open; close some";
      done.accept(Result.failed(Failure.Kind.OVERLOADED, reason));
      return;
    }
    Key key = new Key(peer, world.random().nextLong());
    OutgoingChannel channel =
        new OutgoingChannel(world, network, config, counters, peer, key.channel());
    outgoing.put(key, channel);
    channel.onEnd(result -> outgoing.remove(key));
    channel.open(done);
  }

  /** Handles a message from a peer that has proved its id. */
  void received(Id from, ChannelMessage message) {
    if (message instanceof ChannelMessage.Open) {
      incoming.open(from, message.channel());
    } else if (message instanceof ChannelMessage.Data data) {
      incoming.data(from, data);
    } else if (message instanceof ChannelMessage.Poll poll) {
      incoming.poll(from, poll);
    } else if (message instanceof ChannelMessage.Close close) {
      incoming.close(from, close);
    } else {
      OutgoingChannel channel = outgoing.get(new Key(from, message.channel()));
      if (channel != null) {
        channel.received(message);
      } else if (message instanceof ChannelMessage.Opened late) {
        network.send(from, new ChannelMessage.Close(late.channel(), late.token()));
      }
    }
  }

  /** Ends all channels, and tells their other ends. */
  void stop() {
    incoming.stop();
    for (OutgoingChannel channel : List.copyOf(outgoing.values())) {
      channel.fail(Failure.Kind.CLOSED, "this node is stopping");
    }
  }

  void metrics(MetricsSnapshot metrics) {
    incoming.metrics(metrics);
    metrics
        .gauge("peers.channels.outgoing", outgoing.size())
        .counter("peers.channels.failed", counters.failed)
        .counter("peers.messages.sent", counters.sent)
        .counter("peers.messages.resent", counters.resent);
  }

  void checkInvariants() {
    incoming.checkInvariants();
  }
}
