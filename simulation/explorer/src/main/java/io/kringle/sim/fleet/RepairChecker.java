package io.kringle.sim.fleet;

import io.kringle.replication.messages.RepairMessage.RepairRequest;
import io.kringle.ring.ForwardingWorld;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.World;
import java.util.Optional;

/**
 * Checks that no replica repairs its records before a fault has damaged a disk. The repair would
 * otherwise hide the bug that has made the replicas differ, or has made an audit think so.
 */
public final class RepairChecker {
  private boolean isAnyDiskDamaged;
  private Optional<String> violation = Optional.empty();

  RepairChecker() {}

  /** Records that a fault has changed or removed durable data. */
  public void diskIsDamaged() {
    isAnyDiskDamaged = true;
  }

  /** Describes the first repair without a cause. */
  public Optional<String> violation() {
    return violation;
  }

  World around(Peer self, World world) {
    return new ForwardingWorld(world) {
      @Override
      public boolean send(Peer to, Message message) {
        if (message instanceof RepairRequest request && !isAnyDiskDamaged && violation.isEmpty()) {
          violation =
              Optional.of(
                  "%s repairs its records, although no fault has damaged a disk: %s"
                      .formatted(self, request));
        }
        return super.send(to, message);
      }
    };
  }
}
