package io.kringle.blobs.protocol;

import io.kringle.blobs.messages.BlobMessage;
import io.kringle.blobs.messages.CatalogItem;
import io.kringle.node.spi.HealthReport;
import io.kringle.node.spi.LayerContext;
import io.kringle.node.spi.MetricsSnapshot;
import io.kringle.replication.CollectionKind;
import io.kringle.replication.service.ReplicatedService;
import io.kringle.replication.service.ServiceClient;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Runs the blob catalog while this node leads its arc. */
final class CatalogServer {
  /** Outlasts a query of all nodes, which may reach the next leader before this one. */
  private static final Duration HAND_OVER = Duration.ofSeconds(2);

  private final LayerContext node;
  private final NodeStates nodes;
  private final ReplicatedService<CatalogLeader> leaders;
  private boolean isEnabled;

  /** When this node last stopped leading a catalog that had blobs. */
  private OptionalLong resignedAt = OptionalLong.empty();

  CatalogServer(LayerContext node, NodeStates nodes, Runnable promptSelf) {
    this.node = node;
    this.nodes = nodes;
    leaders =
        ReplicatedService.of(
                CollectionKind.BLOBS,
                context ->
                    new CatalogLeader(node, context, nodes, promptSelf, this::resigned).start())
            .command(BlobMessage.BeginPut.class, CatalogLeader::begin)
            .longPoll(BlobMessage.AwaitCopies.class, CatalogLeader::awaitCopies)
            .command(BlobMessage.Publish.class, CatalogLeader::publish)
            .command(BlobMessage.MoveName.class, CatalogLeader::moveName)
            .command(BlobMessage.Delete.class, CatalogLeader::delete)
            .idempotent(BlobMessage.Report.class, CatalogLeader::report)
            .query(BlobMessage.Lookup.class, CatalogLeader::lookup)
            .query(BlobMessage.ListBlobs.class, CatalogLeader::list)
            .only(List.of(CatalogTable.COLLECTION), (items, term) -> isEnabled)
            .describedAs(items -> "the blob catalog")
            .onRestore((key, item) -> restored(item))
            .start(node.services());
  }

  ServiceClient client() {
    return leaders.client();
  }

  /** Makes each term begin with supervision. A node without a blob store sets no timers. */
  void enable() {
    isEnabled = true;
  }

  private void resigned() {
    resignedAt = OptionalLong.of(node.world().now());
  }

  /**
   * The holders belong to the original ring; the nodes that have the files take their place. A
   * tombstone is dropped, because the blob may have been stored again after the backup. An
   * unreadable item stays and suspends the catalog, as to drop it would lose a blob silently.
   */
  private static Optional<Message> restored(Message item) {
    if (item instanceof CatalogItem.Entry entry) {
      return Optional.of(entry.withHolders(List.of()));
    }
    return item instanceof CatalogItem.Tombstone ? Optional.empty() : Optional.of(item);
  }

  void health(HealthReport report) {
    if (!isEnabled) {
      return;
    }
    if (leaders.with(CatalogTable.COLLECTION, leader -> census(leader).report(report))) {
      return;
    }
    if (!leaders.suspended().isEmpty()) {
      report.risk("blobs are not accounted for, because their catalog is suspended");
    } else if (isChangingLeader()) {
      report.risk("blobs are not yet accounted for, because the leader of their catalog changes");
    }
  }

  /** Whether this node has just handed over the catalog, or knows that no other node leads it. */
  private boolean isChangingLeader() {
    Id self = node.ring().self().id();
    return resignedAt.stream().anyMatch(at -> node.world().now() - at < HAND_OVER.toNanos())
        || node.records().arcs().stream()
            .filter(arc -> arc.arc().contains(CatalogTable.COLLECTION))
            .anyMatch(arc -> arc.leader().orElse(self).equals(self));
  }

  private Census census(CatalogLeader leader) {
    return Census.of(leader.table().entries().values(), leader.supervisor()::placement, nodes);
  }

  void metrics(MetricsSnapshot metrics) {
    Optional<Census> census = leaders.map(this::census).stream().findFirst();
    int entries = leaders.map(each -> each.table().entries().size()).stream().findFirst().orElse(0);
    metrics
        .gauge("blobs.catalog.entries", entries)
        .gauge("blobs.under.replicated", census.map(Census::underReplicated).orElse(0))
        .gauge("blobs.unavailable", census.map(Census::unavailable).orElse(0));
  }

  void checkInvariants() {
    leaders.loaded().forEach(leader -> leader.table().checkInvariants());
  }
}
