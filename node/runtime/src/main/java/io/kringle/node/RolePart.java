package io.kringle.node;

import io.kringle.RecoveryConsent;
import io.kringle.RingMember;
import io.kringle.common.Result;
import io.kringle.node.health.HealthCheck;
import io.kringle.node.spi.Layers;
import io.kringle.node.spi.Lifecycle;
import io.kringle.replication.Recovery;
import io.kringle.replication.messages.ReplicationMessage;
import io.kringle.replication.protocol.AllSubjects;
import io.kringle.replication.protocol.Replication;
import io.kringle.ring.Peer;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The part of a {@link NodeStack} that differs between a member, which stores replicas, and a
 * client, which does not. Event loop only.
 */
interface RolePart {
  /** Returns the operations on replicated data, which both roles send to the leaders. */
  AllSubjects subjects();

  /** Returns the replication layer; empty in a client. */
  Optional<Replication> replication();

  /**
   * Creates the node's life cycle. Called once, after the features' layers have started.
   *
   * @param states receives each change of the node's state
   */
  Lifecycle newLifecycle(Layers layers, Consumer<RingMember.State> states);

  /** Creates the node's health check. Called once, because the check may listen to the ring. */
  HealthCheck newHealthCheck();

  void onStorageRecovered(Runnable restart);

  void received(Peer from, ReplicationMessage message);

  void unreachable(Peer peer);

  void recover(long arc, RecoveryConsent consent, Consumer<Result<Recovery>> done);

  void checkInvariants();
}
