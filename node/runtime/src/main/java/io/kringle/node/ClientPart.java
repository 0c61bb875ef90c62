package io.kringle.node;

import io.kringle.RecoveryConsent;
import io.kringle.RingMember;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.node.health.HealthCheck;
import io.kringle.node.lifecycle.ClientLifecycle;
import io.kringle.node.spi.Layers;
import io.kringle.node.spi.Lifecycle;
import io.kringle.replication.Recovery;
import io.kringle.replication.ReplicationConfig;
import io.kringle.replication.messages.ReplicationMessage;
import io.kringle.replication.protocol.AllSubjects;
import io.kringle.replication.protocol.Replication;
import io.kringle.ring.Codec;
import io.kringle.ring.Peer;
import io.kringle.ring.World;
import io.kringle.ring.membership.Membership;
import io.kringle.routing.Router;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The part of a client's {@link NodeStack}. A client has no disk and no replicas, so it ignores the
 * events that concern them.
 */
final class ClientPart implements RolePart {
  private final Membership ring;
  private final AllSubjects subjects;

  ClientPart(World world, Codec codec, Membership ring, Router router, ReplicationConfig config) {
    this.ring = ring;
    subjects = AllSubjects.ofClient(world, codec, ring, router, config);
  }

  @Override
  public AllSubjects subjects() {
    return subjects;
  }

  @Override
  public Optional<Replication> replication() {
    return Optional.empty();
  }

  @Override
  public Lifecycle newLifecycle(Layers layers, Consumer<RingMember.State> states) {
    return new ClientLifecycle(ring, layers, states);
  }

  @Override
  public HealthCheck newHealthCheck() {
    return new HealthCheck(ring);
  }

  @Override
  public void onStorageRecovered(Runnable restart) {}

  @Override
  public void received(Peer from, ReplicationMessage message) {}

  @Override
  public void unreachable(Peer peer) {}

  @Override
  public void recover(long arc, RecoveryConsent consent, Consumer<Result<Recovery>> done) {
    done.accept(Result.failed(Failure.Kind.INVALID, "a client has no replica of any arc"));
  }

  @Override
  public void checkInvariants() {}
}
