package io.kringle.workloads.pubsub.trees;

import io.kringle.common.Result;
import io.kringle.node.NodeStack;
import io.kringle.node.config.StackConfig;
import io.kringle.node.spi.Layer;
import io.kringle.replication.ArcStatus;
import io.kringle.ring.Codec;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.RingView;
import io.kringle.ring.World;
import io.kringle.ring.membership.RememberedPeers;
import io.kringle.sim.NodeUnderTest;
import io.kringle.storage.memory.SimulatedDisk;
import java.util.List;
import java.util.function.Consumer;

/** A simulated node with all protocol layers, but without the Java API, which would cost memory. */
final class TreeNode implements NodeUnderTest {

  private final NodeStack stack;

  TreeNode(World world, Codec codec, Peer self) {
    stack =
        new NodeStack(
            world,
            codec,
            self,
            StackConfig.DEFAULT,
            new SimulatedDisk().open(world),
            new RememberedPeers());
  }

  /** Returns the layer of a feature. */
  <L extends Layer> L layer(Class<L> type) {
    return stack.layer(type);
  }

  /** Returns the status of the local replicas. */
  List<ArcStatus> arcs() {
    return stack.records().arcs();
  }

  @Override
  public void create(Id ringId) {
    stack.lifecycle().create(ringId, List.of(), done -> {});
  }

  @Override
  public void join(List<Endpoint> seeds, Consumer<Result<Id>> done) {
    stack.lifecycle().join(seeds, done);
  }

  @Override
  public RingView ring() {
    return stack.ring();
  }

  @Override
  public void received(Peer from, Message message) {
    stack.received(from, message);
  }

  @Override
  public void declined(Peer member, List<Message> unsent) {
    stack.declined(member, unsent);
  }

  @Override
  public void unreachable(Peer peer, String reason) {
    stack.unreachable(peer, reason);
  }

  @Override
  public void contactFailed(Endpoint endpoint, String reason) {
    stack.contactFailed(endpoint, reason);
  }

  @Override
  public void checkInvariants() {
    stack.checkInvariants();
  }
}
