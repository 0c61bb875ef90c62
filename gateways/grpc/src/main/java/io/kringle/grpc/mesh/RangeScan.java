package io.kringle.grpc.mesh;

import io.kringle.grpc.mesh.MeshWorld.Reply;
import io.kringle.ring.Endpoint;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Searches a list of addresses for peers, by calling {@code connect} on each at a limited rate. */
final class RangeScan {
  private static final Duration PAUSE = Duration.ofMinutes(1);

  private final MeshWorld world;
  private final List<Endpoint> targets;
  private final long intervalNanos;
  private int next;
  private long dueNanos;

  RangeScan(MeshWorld world, List<Endpoint> targets, int perSecond) {
    this.world = world;
    this.targets = targets;
    intervalNanos = Duration.ofSeconds(1).dividedBy(perSecond).toNanos();
    dueNanos = world.nanos();
  }

  /**
   * Dials the next address if it is due.
   *
   * @param isAlone whether the node has no neighbour; only then is a finished scan repeated
   * @param isKnown the addresses that are in use, which the scan neither dials nor disconnects
   */
  void tick(boolean isAlone, Predicate<MeshAddress> isKnown, Consumer<MeshAddress> found) {
    if (targets.isEmpty() || world.nanos() - dueNanos < 0 || next == targets.size() && !isAlone) {
      return;
    }
    next %= targets.size();
    MeshAddress target = MeshAddress.of(targets.get(next++));
    dueNanos = world.nanos() + (next == targets.size() ? PAUSE.toNanos() : intervalNanos);
    if (!isKnown.test(target)) {
      world.connect(
          target,
          reply -> {
            if (reply == Reply.OK) {
              found.accept(target);
            }
            if (!isKnown.test(target)) {
              world.disconnect(target);
            }
          });
    }
  }
}
