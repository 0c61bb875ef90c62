package io.kringle.transport.nat;

import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.LeafSet;
import io.kringle.ring.PathKind;
import io.kringle.ring.Peer;
import io.kringle.ring.RingListener;
import io.kringle.ring.RingView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** One node's NAT traversal, with a fixed ring and sockets that only record what they dial. */
final class TestNode implements RingView, PathSockets {
  static final Endpoint LOCAL = new Endpoint("10.0.0.2", 7000);
  static final Endpoint REMOTE = new Endpoint("198.51.100.7", 40_000);

  final ManualWorld world = new ManualWorld();
  final List<Endpoint> dialled = new ArrayList<>();
  final NatTraversal nat;
  boolean active = true;

  private final Peer self;
  private final Map<Id, Path> paths = new LinkedHashMap<>();

  TestNode(Peer self) {
    this.self = self;
    nat = new NatTraversal(world, this, List::of, NatConfig.DEFAULT, RelayConfig.DEFAULT);
    nat.attach(this);
  }

  static Peer member(String name) {
    return new Peer(Id.ofKey(name), new Endpoint(name + ".example", 7000), 1);
  }

  static Peer client(String name) {
    return new Peer(Id.ofKey(name), Endpoint.ofClient(Id.ofKey(name)), 1);
  }

  static Peer unreachableMember(String name) {
    return new Peer(Id.ofKey(name), Endpoint.ofUnreachableMember(Id.ofKey(name)), 1);
  }

  Peer connected(Peer peer) {
    paths.put(peer.id(), new Path(PathKind.DIRECT, REMOTE, true));
    return peer;
  }

  Peer connectedAsStranger(Peer peer) {
    paths.put(peer.id(), new Path(PathKind.DIRECT, REMOTE, false));
    return peer;
  }

  void disconnect(Peer peer) {
    paths.remove(peer.id());
    nat.unreachable(peer, "connection reset");
  }

  @Override
  public Peer self() {
    return self;
  }

  @Override
  public boolean isActive() {
    return active;
  }

  @Override
  public LeafSet leafSet() {
    return LeafSet.alone(self, 8);
  }

  @Override
  public Optional<Peer> find(Id id) {
    return Optional.empty();
  }

  @Override
  public boolean isFailed(Id peer) {
    return false;
  }

  @Override
  public void suspect(Peer peer) {}

  @Override
  public void listen(RingListener listener) {}

  @Override
  public Optional<Path> path(Id peer) {
    return Optional.ofNullable(paths.get(peer));
  }

  @Override
  public List<Endpoint> localAddresses() {
    return List.of(LOCAL);
  }

  @Override
  public void dial(Id peer, Endpoint address, Consumer<String> failed) {
    dialled.add(address);
  }

  @Override
  public void punch(Id peer, Endpoint address, Duration timeout) {
    dialled.add(address);
  }

  @Override
  public void joinCircuit(Id peer, Endpoint relay, Id ticket, Consumer<String> failed) {
    dialled.add(relay);
  }

  @Override
  public void dialBack(Id peer, Endpoint address, Consumer<Boolean> reached) {
    dialled.add(address);
  }

  @Override
  public Id newTicket() {
    return Id.random(world.random());
  }
}
