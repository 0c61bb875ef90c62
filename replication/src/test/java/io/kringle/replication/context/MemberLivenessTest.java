package io.kringle.replication.context;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import org.junit.jupiter.api.Test;

class MemberLivenessTest {
  private static final Endpoint ADDRESS = new Endpoint("node0", 7400);

  /** Otherwise neither would ever be dead long enough to be replaced. */
  @Test
  void twoIncarnationsThatAreFoundDeadInTurnKeepTheirTimes() {
    Peer withFirstDisk = new Peer(Id.MAX, ADDRESS, 1);
    Peer withSecondDisk = new Peer(Id.MAX, ADDRESS, 2);
    MemberLiveness liveness = new MemberLiveness(null);

    for (int time = 10; time < 100; time += 10) {
      liveness.markLost(withFirstDisk, time);
      liveness.markLost(withSecondDisk, time + 1);
    }

    assertThat(liveness.deadSince(withFirstDisk, 100)).isEqualTo(10);
    assertThat(liveness.deadSince(withSecondDisk, 100)).isEqualTo(11);
  }
}
