package io.kringle.workloads.scale;

import io.kringle.KringleException;
import io.kringle.blobs.messages.BlobId;
import io.kringle.blobs.messages.CatalogShards;
import io.kringle.blobs.runtime.MemoryEngine;
import io.kringle.node.spi.ApiFailures;
import io.kringle.ring.Id;
import io.kringle.sim.fleet.Application;
import io.kringle.sim.fleet.SimulatedMachine;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Puts and gets blobs in a simulation. The catalog is real, but no bytes move. */
final class BlobWork extends Work {
  private static final Duration INTERVAL = Duration.ofSeconds(30);
  private static final Duration TRANSFER_TIME = Duration.ofMillis(200);

  private final Map<String, Holder> holders = new HashMap<>();
  private final List<BlobId> acknowledged = new ArrayList<>();

  private record Holder(SimulatedMachine machine, MemoryEngine.Disk disk) {}

  BlobWork(ScaleFleet fleet) {
    super(fleet, INTERVAL);
  }

  @Override
  public void install(Application node) {
    MemoryEngine.Disk disk = new MemoryEngine.Disk();
    holders.put(node.kringle().id(), new Holder(node.machine(), disk));
    MemoryEngine.install(
        node.kringle(),
        disk,
        TRANSFER_TIME,
        id ->
            Optional.ofNullable(holders.get(id))
                .filter(holder -> holder.machine().isUp())
                .map(Holder::disk));
  }

  @Override
  public void act(Application node) {
    if (context.random().chance(0.5)) {
      put(node, newName("blob-"));
    } else {
      context.random().any(acknowledged).ifPresent(id -> get(node, id));
    }
  }

  private void put(Application node, String content) {
    BlobId id = MemoryEngine.manifest(content).id();
    outcomes.follow(
        operation(node, "blob put", id),
        node.kringle().blobs().put(Path.of(content)),
        stored -> acknowledged.add(id));
  }

  /** A blob that the ring does not know is lost, whatever has departed. */
  private void get(Application node, BlobId id) {
    untilSuccess(
        operation(node, "blob get", id),
        () ->
            node.kringle()
                .blobs()
                .get(id.hex(), Path.of(id.hex()))
                .thenApply(info -> true)
                .exceptionallyCompose(thrown ->
                    ApiFailures.cause(thrown) instanceof KringleException known
                            && known.kind() == KringleException.Kind.NOT_FOUND
                        ? CompletableFuture.completedFuture(false)
                        : CompletableFuture.failedFuture(thrown)),
        isFound -> {
          if (!isFound) {
            outcomes.lost("blob", id.hex() + " is unknown");
          }
        });
  }

  /** A blob needs its shard of the catalog, and its holders, which are the nodes near its id. */
  private static MeasuredOperation operation(Application node, String name, BlobId id) {
    return MeasuredOperation.of(
        node,
        name,
        CatalogShards.ALL.collection(CatalogShards.of(id)),
        Id.fromBytes(id.toBytes(), 0));
  }

  @Override
  public void audit() {
    acknowledged.forEach(id -> get(context.anyCaller().orElseThrow(), id));
  }
}
