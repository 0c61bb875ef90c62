package io.kringle.peers.protocol;

import io.kringle.PeerInfo;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.node.spi.Layer;
import io.kringle.node.spi.MetricsSnapshot;
import io.kringle.peers.PeersConfig;
import io.kringle.peers.messages.ChannelMessage;
import io.kringle.peers.messages.ChannelMessage.Outcome;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Links;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.World;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Implements direct messaging between nodes on one node: its channels and remembered peers. */
public final class PeersLayer implements Layer {
  private final World world;
  private final BiConsumer<Id, Consumer<Result<Peer>>> lookup;
  private final PeersConfig config;
  private PeerDirectory directory;
  private PeerDialer dialer;
  private IncomingChannels incoming;
  private final Map<Key, OutgoingChannel> outgoing = new LinkedHashMap<>();
  private final OutgoingChannel.Counters counters = new OutgoingChannel.Counters();

  private record Key(Id peer, long channel) {}

  /** Creates a layer that has no handlers and remembers nothing until {@link #attach}. */
  public PeersLayer(
      World world, BiConsumer<Id, Consumer<Result<Peer>>> lookup, PeersConfig config) {
    this.world = world;
    this.lookup = lookup;
    this.config = config;
    directory = new PeerDirectory(config, () -> Instant.EPOCH, List.of(), entries -> {});
    dialer = new PeerDialer(world, lookup, config, directory);
    PayloadHandler none =
        sender ->
            (request, payload, done) ->
                world.after(Duration.ZERO, () -> done.accept(Outcome.NO_HANDLER, Bytes.EMPTY));
    incoming = new IncomingChannels(world, dialer, config, none);
  }

  /** Connects the application, and starts to dial remembered peers. Called in the first step. */
  public void attach(PeerDirectory remembered, PayloadHandler handler) {
    directory = remembered;
    dialer = new PeerDialer(world, lookup, config, directory);
    incoming = new IncomingChannels(world, dialer, config, handler);
    dialer.startRedialling();
  }

  public void connect(Id peer, Consumer<Result<OutgoingChannel>> done) {
    if (outgoing.size() >= PeersConfig.MAX_CHANNELS) {
      String reason = outgoing.size() + " channels are already open; close some";
      done.accept(Result.failed(Failure.Kind.OVERLOADED, reason));
      return;
    }
    Key key = new Key(peer, world.random().nextLong());
    OutgoingChannel channel =
        new OutgoingChannel(world, dialer, config, counters, peer, key.channel());
    outgoing.put(key, channel);
    channel.onEnd(result -> outgoing.remove(key));
    channel.open(done);
  }

  /** Pins a peer; fails if the maximum number of peers is pinned already. */
  public Result<Boolean> remember(Id peer) {
    return dialer.remember(peer, true)
        ? Result.ok(true)
        : Result.failed(
            Failure.Kind.OVERLOADED,
            config.maxRemembered()
                + " peers are already remembered (kringle.peers.max-remembered)");
  }

  /** Returns whether the peer was remembered. */
  public boolean forget(Id peer) {
    return directory.forget(peer);
  }

  /** Describes the connected and the remembered peers, ordered by id. */
  public List<PeerInfo> list() {
    Map<Id, PeerInfo> peers = new TreeMap<>();
    directory.entries().forEach(entry -> peers.computeIfAbsent(entry.id(), this::describe));
    world.links().all().forEach(link -> peers.computeIfAbsent(link.peer().id(), this::describe));
    return List.copyOf(peers.values());
  }

  private PeerInfo describe(Id id) {
    Optional<Links.Link> link = world.links().to(id);
    Optional<PeerDirectory.Entry> entry = directory.find(id);
    List<Endpoint> addresses =
        link.map(Links.Link::addresses)
            .filter(known -> !known.isEmpty())
            .or(() -> entry.map(PeerDirectory.Entry::addresses))
            .orElse(List.of());
    return new PeerInfo(
        id.toString(),
        link.map(open -> PeerInfo.Path.valueOf(open.path().name())).orElse(PeerInfo.Path.NONE),
        link.flatMap(Links.Link::roundTrip),
        entry.isPresent(),
        addresses.stream().map(Endpoint::toString).toList());
  }

  @Override
  public void received(Peer from, Message message) {
    if (message instanceof ChannelMessage ofChannel) {
      dialer.heard(from);
      dispatch(from.id(), ofChannel);
    } else if (message instanceof Introduction introduction) {
      dialer.introduced(from, introduction);
    }
  }

  /** Handles a message from a peer that has proved its id. */
  private void dispatch(Id from, ChannelMessage message) {
    switch (message) {
      case ChannelMessage.Open _ -> incoming.open(from, message.channel());
      case ChannelMessage.Data data -> incoming.data(from, data);
      case ChannelMessage.Poll poll -> incoming.poll(from, poll);
      case ChannelMessage.Close close -> incoming.close(from, close);
      default -> {
        OutgoingChannel channel = outgoing.get(new Key(from, message.channel()));
        if (channel != null) {
          channel.received(message);
        } else if (message instanceof ChannelMessage.Opened late) {
          dialer.send(from, new ChannelMessage.Close(late.channel(), late.token()));
        }
      }
    }
  }

  @Override
  public void unreachable(Peer peer, String reason) {
    dialer.unreachable(peer.id(), reason);
  }

  @Override
  public void stop(Runnable done) {
    dialer.stop();
    incoming.stop();
    for (OutgoingChannel channel : List.copyOf(outgoing.values())) {
      channel.fail(Failure.Kind.CLOSED, "this node is stopping");
    }
    done.run();
  }

  @Override
  public void metrics(MetricsSnapshot metrics) {
    incoming.metrics(metrics);
    metrics
        .gauge("peers.channels.outgoing", outgoing.size())
        .counter("peers.channels.failed", counters.failed)
        .counter("peers.messages.sent", counters.sent)
        .counter("peers.messages.resent", counters.resent)
        .gauge("peers.remembered", directory.entries().size());
  }

  @Override
  public void checkInvariants() {
    incoming.checkInvariants();
  }
}
