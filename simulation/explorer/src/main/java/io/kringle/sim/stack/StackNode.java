package io.kringle.sim.stack;

import io.kringle.RecoveryConsent;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.node.NodeStack;
import io.kringle.node.config.StackConfig;
import io.kringle.node.spi.Layer;
import io.kringle.replication.ArcStatus;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.Records;
import io.kringle.replication.Recovery;
import io.kringle.replication.UnavailableArc;
import io.kringle.ring.Arc;
import io.kringle.ring.Codec;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.RingView;
import io.kringle.ring.World;
import io.kringle.ring.membership.RememberedPeers;
import io.kringle.sim.NodeUnderTest;
import io.kringle.sim.WorldFilter;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Adapts a complete {@link NodeStack} to the simulator, and exposes its layers to workloads. */
public final class StackNode implements NodeUnderTest {
  private static final Duration DRAINING = Duration.ofSeconds(30);

  private final NodeStack stack;
  private final ArcStorage storage;
  private final World world;

  /** Creates a node that is in no ring. The filter wraps its item collections and records. */
  public StackNode(
      World world,
      Codec codec,
      Peer self,
      StackConfig config,
      RememberedPeers remembered,
      ArcStorage storage,
      WorldFilter filter) {
    this.storage = storage;
    this.world = world;
    stack =
        new NodeStack(
            world,
            codec,
            self,
            config,
            storage,
            remembered,
            collections -> filter.around(world, collections),
            records -> filter.around(world, records));
  }

  /** Returns the layer of a feature. */
  public <L extends Layer> L layer(Class<L> type) {
    return stack.layer(type);
  }

  public Records records() {
    return stack.records();
  }

  /** Schedules a task as a step of this node. */
  public void after(Duration delay, Runnable task) {
    world.after(delay, task);
  }

  /** Returns the status of the local replicas. */
  public List<ArcStatus> arcs() {
    return stack.records().arcs();
  }

  /** Returns the local arcs that have no serving leader. */
  List<UnavailableArc> unserved() {
    return stack.replication().unavailableArcs();
  }

  /** Recovers an arc as {@code arc recover --accept-data-loss} does. */
  void recover(long arc, Consumer<Result<Recovery>> done) {
    after(Duration.ZERO, () -> stack.recover(arc, RecoveryConsent.LOSE_WRITES, done));
  }

  /** Returns the locally stored records of an arc. */
  public List<ArcStorage.StoredRecord> recordsOf(Arc arc) {
    return storage.scan(arc, Optional.empty(), Integer.MAX_VALUE);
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
  public void resume(Id ringId, List<Endpoint> seeds, Consumer<Result<Id>> done) {
    stack.lifecycle().resume(ringId, seeds, done);
  }

  @Override
  public void leave(Runnable whenDone) {
    stack.lifecycle().stop(whenDone);
  }

  @Override
  public void drain(Consumer<Result<Integer>> done) {
    List<String> obstacles = stack.lifecycle().obstaclesToLeaving();
    if (obstacles.isEmpty()) {
      stack.lifecycle().leave(false, DRAINING, done);
    } else {
      done.accept(Result.failed(Failure.Kind.REFUSED, String.join("; ", obstacles)));
    }
  }

  @Override
  public void onOutdated(Consumer<String> listener) {
    stack.replication().onOutdated(listener);
  }

  /** Returns the highest storage sequence of a peer that this node has recorded durably. */
  long durablyHeardOf(Peer other) {
    return stack.replication().durableSequenceOf(other);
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
