package io.kringle.store.runtime;

import io.kringle.Finding;
import io.kringle.NearCacheOptions;
import io.kringle.common.access.Role;
import io.kringle.node.spi.HealthReport;
import io.kringle.node.spi.Layer;
import io.kringle.node.spi.MetricsSnapshot;
import io.kringle.node.spi.ProtocolStack;
import io.kringle.node.spi.Sinks;
import io.kringle.replication.IndexDefinition;
import io.kringle.replication.Records;
import io.kringle.ring.World;
import io.kringle.store.protocol.EffectSender;
import io.kringle.store.protocol.FormatCheck;
import io.kringle.store.protocol.NearCache;
import io.kringle.store.protocol.Store;
import io.kringle.store.protocol.WaitingEffects;
import java.time.Duration;
import java.util.List;

/** Holds a node's key-value store; each start of the node creates a new instance. */
public record StoreLayer(
    World world, Store store, Records records, FormatCheck format, WaitingEffects effects)
    implements Layer {
  private static final Duration LIST_TIMEOUT = Duration.ofSeconds(2);

  /** Lets a member send the effects in the outboxes that it leads, and check the ring's format. */
  void serve(ProtocolStack stack, Sinks sinks) {
    records.outboxes().onDue(new EffectSender(records, sinks, effects)::send);
    format.listWith(done -> stack.listResources(Role.MONITOR, List.of(), LIST_TIMEOUT, done));
  }

  @Override
  public void health(HealthReport report) {
    effects.health(report, records.outboxes().waiting());
    report.warnings(
        Finding.INDEX_BUILDING,
        records.indexes().building().stream()
            .map(index ->
                IndexDefinition.describe(index.map(), index.name())
                    + " is being built, and answers no query yet; see 'kringle index list'")
            .toList());
  }

  public static Store store(ProtocolStack stack) {
    return stack.layer(StoreLayer.class).store;
  }

  /** Otherwise a node that stops right after a commit would block its keys for seconds. */
  @Override
  public void stop(Runnable done) {
    records.transactions().drain(done);
  }

  @Override
  public void metrics(MetricsSnapshot metrics) {
    metrics
        .counter("transactions.committed", store.transactions.commits())
        .counter("transactions.conflicts", store.transactions.conflicts())
        .counter("transactions.recovered", records.transactions().recovered())
        .gauge(
            "transactions.effects.waiting",
            records.outboxes().waiting().values().stream().mapToInt(Integer::intValue).sum())
        .gauge("indexes.building", records.indexes().building().size())
        .counter("indexes.repairs", records.indexes().repairs());
  }

  NearCache nearCache(NearCacheOptions options) {
    return new NearCache(world, store, options);
  }
}
