package io.kringle.blobs.protocol;

import io.kringle.blobs.messages.BlobMessage;
import io.kringle.blobs.messages.CatalogItem;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.node.spi.HealthReport;
import io.kringle.node.spi.LayerContext;
import io.kringle.node.spi.MetricsSnapshot;
import io.kringle.replication.CollectionKind;
import io.kringle.replication.ItemCollections;
import io.kringle.replication.service.CollectionContext;
import io.kringle.replication.service.LedCollections;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.ring.MalformedMessageException;
import io.kringle.ring.Message;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

/** Runs the blob catalog while this node leads its arc. */
final class CatalogServer implements ItemCollections.Handler {
  private static final List<Class<? extends Message>> REQUEST_TYPES =
      List.of(
          BlobMessage.Put.class,
          BlobMessage.Report.class,
          BlobMessage.Lookup.class,
          BlobMessage.ListBlobs.class,
          BlobMessage.MoveName.class,
          BlobMessage.Delete.class);

  /** Outlasts a query of all nodes, which may reach the next leader before this one. */
  private static final Duration HAND_OVER = Duration.ofSeconds(2);

  private final LayerContext node;
  private final NodeStates nodes;
  private final LedCollections<CatalogLeader> leaders;
  private boolean isEnabled;

  /** When this node last stopped leading a catalog that had blobs. */
  private OptionalLong resignedAt = OptionalLong.empty();

  CatalogServer(LayerContext node, NodeStates nodes, Runnable promptSelf) {
    this.node = node;
    this.nodes = nodes;
    CollectionContext context =
        new CollectionContext(node.world(), node.codec(), node.ring(), node.collections());
    leaders =
        new LedCollections<>(
            context,
            (scope, id, term) ->
                new CatalogLeader(node.in(scope), new CatalogTable(scope), term, nodes, promptSelf)
                    .start());
  }

  /** Makes each term begin with supervision. A node without a blob store sets no timers. */
  void enable() {
    isEnabled = true;
  }

  /** Loading a corrupt item ends the term, and the incomplete table must then not be used. */
  private boolean load() {
    leaders.load(CatalogTable.COLLECTION);
    return node.collections().term(CatalogTable.COLLECTION).isPresent();
  }

  @Override
  public List<Class<? extends Message>> requestTypes() {
    return REQUEST_TYPES;
  }

  @Override
  public String describe(Id collection) {
    return "the blob catalog";
  }

  @Override
  public void onRequest(Id collection, Message request, Consumer<Message> answer) {
    if (collection.equals(CatalogTable.COLLECTION) && load()) {
      leaders.with(collection, leader -> leader.onRequest(request, answer));
    } else {
      answer.accept(
          new BlobMessage.Rejected(
              Failure.Kind.UNAVAILABLE, "the blob catalog has no leader at the moment"));
    }
  }

  @Override
  public void onLeadershipChanged() {
    boolean hadBlobs = leaders.map(each -> each.table().entries().isEmpty()).contains(false);
    leaders.changed();
    if (hadBlobs && leaders.all().isEmpty()) {
      resignedAt = OptionalLong.of(node.world().now());
    }
    if (isEnabled) {
      node.world().after(Duration.ZERO, this::load);
    }
  }

  @Override
  public void onItemsFound(Id collection) {
    onLeadershipChanged();
  }

  @Override
  public boolean hasDeadline(Arc range) {
    return false;
  }

  /**
   * The holders belong to the original ring; the nodes that have the files take their place. A
   * tombstone is dropped, because the blob may have been stored again after the backup.
   */
  @Override
  public Optional<Bytes> restoredValue(ItemCollections.Item item) {
    try {
      Message value = node.codec().decode(item.value().array());
      if (value instanceof CatalogItem.Entry entry) {
        return Optional.of(Bytes.of(node.codec().encode(entry.withHolders(List.of()))));
      }
      return value instanceof CatalogItem.Tombstone ? Optional.empty() : Optional.of(item.value());
    } catch (MalformedMessageException unreadable) {
      // To drop it would lose a blob silently. It suspends the catalog instead.
      return Optional.of(item.value());
    }
  }

  void health(HealthReport report) {
    if (!isEnabled) {
      return;
    }
    Id catalog = CatalogTable.COLLECTION;
    if (load() && leaders.with(catalog, leader -> census(leader).report(report))) {
      return;
    }
    if (node.collections().suspended(CollectionKind.of(catalog)).contains(catalog)) {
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
    leaders.all().forEach(leader -> leader.table().checkInvariants());
  }
}
