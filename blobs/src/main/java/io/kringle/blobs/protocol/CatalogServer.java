package io.kringle.blobs.protocol;

import io.kringle.blobs.content.BlobId;
import io.kringle.blobs.messages.BlobMessage;
import io.kringle.blobs.messages.CatalogItem;
import io.kringle.node.spi.LayerContext;
import io.kringle.node.spi.MetricsSnapshot;
import io.kringle.replication.ItemCollections;
import io.kringle.replication.collection.CollectionContext;
import io.kringle.replication.collection.LedCollections;
import io.kringle.ring.Arc;
import io.kringle.ring.Bytes;
import io.kringle.ring.Failure;
import io.kringle.ring.Id;
import io.kringle.ring.MalformedMessageException;
import io.kringle.ring.Message;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/** Runs the blob catalog while this node leads its arc. */
final class CatalogServer implements ItemCollections.Handler {
  private final LayerContext node;
  private final LedCollections<CatalogLeader> leaders;
  private boolean isEnabled;

  CatalogServer(LayerContext node, Runnable promptSelf) {
    this.node = node;
    CollectionContext context =
        new CollectionContext(node.world(), node.codec(), node.ring(), node.collections());
    leaders =
        new LedCollections<>(
            context,
            (id, term) ->
                new CatalogLeader(node, new CatalogTable(context), term, promptSelf).start());
  }

  /** Makes each term begin with supervision. A node without a blob store sets no timers. */
  void enable() {
    isEnabled = true;
  }

  /** Loading a corrupt item ends the term, and the incomplete table must then not be used. */
  private Optional<CatalogLeader> leader() {
    Id id = CatalogTable.COLLECTION;
    return node.collections()
        .term(id)
        .map(term -> leaders.of(id, term))
        .filter(leader -> node.collections().term(id).equals(Optional.of(leader.term())));
  }

  @Override
  public void onRequest(Id collection, Message request, Consumer<Message> answer) {
    leader()
        .filter(leader -> collection.equals(leader.collection()))
        .ifPresentOrElse(
            leader -> leader.onRequest(request, answer),
            () ->
                answer.accept(
                    new BlobMessage.Rejected(
                        Failure.Kind.UNAVAILABLE, "the blob catalog has no leader at the moment")));
  }

  @Override
  public void onLeadershipChanged() {
    leaders.changed();
    if (isEnabled) {
      node.world().after(Duration.ZERO, this::leader);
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

  /** The holders belong to the original ring. A later put of the same content finds new ones. */
  @Override
  public Optional<Bytes> restoredValue(ItemCollections.Item item) {
    try {
      return Optional.of(
          node.codec().decode(item.value().array()) instanceof CatalogItem.Entry entry
              ? Bytes.of(node.codec().encode(entry.withHolders(List.of())))
              : item.value());
    } catch (MalformedMessageException unreadable) {
      return Optional.empty();
    }
  }

  List<String> warnings() {
    List<String> warnings = new ArrayList<>();
    for (CatalogLeader leader : leaders.all()) {
      List<BlobId> unavailable = leader.supervisor().unavailable();
      int others = leader.supervisor().underReplicated() - unavailable.size();
      if (others > 0) {
        warnings.add(
            "blobs with too few durable copies: %d; if this lasts, add nodes or disk space"
                .formatted(others));
      }
      if (!unavailable.isEmpty()) {
        warnings.add(
            "blobs without a reachable copy: %d, such as %s; restart their holders, put them again, or delete them"
                .formatted(unavailable.size(), unavailable.get(0)));
      }
    }
    return warnings;
  }

  void metrics(MetricsSnapshot metrics) {
    metrics
        .gauge("blobs.catalog.entries", sum(leader -> leader.table().entries().size()))
        .gauge("blobs.under.replicated", sum(leader -> leader.supervisor().underReplicated()))
        .gauge("blobs.unavailable", sum(leader -> leader.supervisor().unavailable().size()));
  }

  private int sum(Function<CatalogLeader, Integer> count) {
    return leaders.all().stream().mapToInt(count::apply).sum();
  }

  void checkInvariants() {
    leaders.all().forEach(leader -> leader.table().checkInvariants());
  }
}
