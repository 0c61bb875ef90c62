package io.kringle.replication.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.replication.ReplicationConfig;
import io.kringle.replication.context.ManualWorld;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class LeaseGrantTest {
  @Test
  void aLeapOfTheClockDoesNotReleaseAVoterFromItsPromise() {
    ManualWorld world = new ManualWorld();
    LeaseGrant grant = new LeaseGrant(world);
    Peer candidate = new Peer(Id.ofKey("candidate"), new Endpoint("host", 1), 1);
    grant.restarted();
    world.stall(Duration.ofDays(30));

    assertThat(grant.remainingFor(candidate)).isEqualTo(ReplicationConfig.MAX_LEASE);
  }
}
