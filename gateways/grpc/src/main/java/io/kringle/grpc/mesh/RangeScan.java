package io.kringle.grpc.mesh;

import io.kringle.grpc.GrpcSettings;
import io.kringle.grpc.mesh.MeshWorld.Reply;
import io.kringle.ring.Endpoint;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Searches a list of addresses for peers, by calling {@code connect} on each at a limited rate. A
 * failed call is retried once, because the first calls of a starting JVM can exceed their timeout.
 */
final class RangeScan {
  private static final Duration PAUSE = Duration.ofMinutes(1);

  private record ScanCall(MeshAddress target, boolean isRetry) {}

  private final MeshWorld world;
  private final List<Endpoint> targets;
  private final Queue<ScanCall> calls = new ArrayDeque<>();
  private long dueNanos;
  private long repeatNanos;

  RangeScan(MeshWorld world, List<Endpoint> targets) {
    this.world = world;
    this.targets = targets;
    dueNanos = world.nanos();
    repeatNanos = dueNanos;
    enqueueAll();
  }

  private void enqueueAll() {
    targets.forEach(target -> calls.add(new ScanCall(MeshAddress.of(target), false)));
  }

  /**
   * Dials the next address if it is due.
   *
   * @param isAlone whether the node has no neighbour; only then is a finished scan repeated
   * @param isKnown the addresses that are in use, which the scan neither dials nor disconnects
   */
  void tick(boolean isAlone, Predicate<MeshAddress> isKnown, Consumer<MeshAddress> found) {
    if (calls.isEmpty() && isAlone && world.nanos() - repeatNanos >= 0) {
      enqueueAll();
    }
    if (calls.isEmpty() || world.nanos() - dueNanos < 0) {
      return;
    }
    ScanCall call = calls.remove();
    MeshAddress target = call.target();
    dueNanos = world.nanos() + Duration.ofSeconds(1).toNanos() / GrpcSettings.SCAN_RATE;
    repeatNanos = world.nanos() + PAUSE.toNanos();
    if (!isKnown.test(target)) {
      world.connect(
          target,
          reply -> {
            if (reply == Reply.OK) {
              found.accept(target);
            } else if (!call.isRetry()) {
              calls.add(new ScanCall(target, true));
            }
            if (!isKnown.test(target)) {
              world.disconnect(target);
            }
          });
    }
  }
}
