package io.kringle.node;

import io.kringle.RecoveryConsent;
import io.kringle.RingMember;
import io.kringle.common.Result;
import io.kringle.node.health.HealthCheck;
import io.kringle.node.health.MemberHealth;
import io.kringle.node.lifecycle.MemberLifecycle;
import io.kringle.node.spi.Layers;
import io.kringle.node.spi.Lifecycle;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.Recovery;
import io.kringle.replication.ReplicationConfig;
import io.kringle.replication.messages.ReplicationMessage;
import io.kringle.replication.protocol.AllSubjects;
import io.kringle.replication.protocol.Replication;
import io.kringle.ring.Codec;
import io.kringle.ring.Peer;
import io.kringle.ring.World;
import io.kringle.ring.membership.RememberedPeers;
import io.kringle.ring.membership.Ring;
import io.kringle.routing.Router;
import java.util.Optional;
import java.util.function.Consumer;

/** The part of a {@link NodeStack} that only a member has: its replicas, and their life cycle. */
final class MemberPart implements RolePart {
  private final World world;
  private final Ring ring;
  private final ReplicationConfig config;
  private final RememberedPeers remembered;
  private final Replication replication;

  MemberPart(
      World world,
      Codec codec,
      Ring ring,
      Router router,
      ReplicationConfig config,
      ArcStorage storage,
      RememberedPeers remembered) {
    this.world = world;
    this.ring = ring;
    this.config = config;
    this.remembered = remembered;
    replication = new Replication(world, codec, ring, router, config, storage);
    ring.nextHopFinder(router::towards);
  }

  @Override
  public AllSubjects subjects() {
    return replication.subjects();
  }

  @Override
  public Optional<Replication> replication() {
    return Optional.of(replication);
  }

  @Override
  public Lifecycle newLifecycle(Layers layers, Consumer<RingMember.State> states) {
    return new MemberLifecycle(world, ring, replication, layers, config.stop().within(), states);
  }

  @Override
  public HealthCheck newHealthCheck() {
    return MemberHealth.follow(ring, replication, remembered, config.replicas());
  }

  @Override
  public void onStorageRecovered(Runnable restart) {
    replication.onStorageRecovered(restart);
  }

  @Override
  public void received(Peer from, ReplicationMessage message) {
    replication.received(from, message);
  }

  @Override
  public void unreachable(Peer peer) {
    replication.unreachable(peer);
  }

  @Override
  public void recover(long arc, RecoveryConsent consent, Consumer<Result<Recovery>> done) {
    replication.recover(arc, consent, done);
  }

  @Override
  public void checkInvariants() {
    replication.checkInvariants();
  }
}
