package io.kringle.blobs.protocol;

import io.kringle.blobs.messages.BlobId;
import io.kringle.blobs.messages.BlobMessage;
import io.kringle.blobs.messages.BlobMessage.Assignment;
import io.kringle.blobs.messages.BlobMessage.Copy;
import io.kringle.blobs.messages.BlobMessage.CopyState;
import io.kringle.blobs.messages.BlobMessage.Intent;
import io.kringle.blobs.messages.BlobMessage.Notice;
import io.kringle.blobs.messages.BlobMessage.Reliance;
import io.kringle.blobs.messages.CatalogItem;
import io.kringle.blobs.messages.CatalogItem.Entry;
import io.kringle.blobs.messages.CatalogItem.Holder;
import io.kringle.common.BoundedMap;
import io.kringle.ring.Peer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Compares the reports of nodes with the catalog, during one term of its leader. A report lists all
 * copies of a node, so it also shows which ones the node has lost.
 */
final class ReportHandler {
  private final CatalogTable table;
  private final CopySupervisor supervisor;
  private final NodeStates nodes;

  /**
   * The blobs whose first put began in this term, and has not succeeded. An invisible entry of an
   * earlier term proves nothing, because a power failure may have undone its publication.
   */
  private final Set<BlobId> neverPublished = BoundedMap.newSet(CatalogItem.MAX_BLOBS);

  /** The blobs that nodes have reported, and that had no entry then. */
  private final Set<BlobId> unlisted = BoundedMap.newSet(BlobMessage.MAX_REPORTED);

  ReportHandler(CatalogTable table, CopySupervisor supervisor, NodeStates nodes) {
    this.table = table;
    this.supervisor = supervisor;
    this.nodes = nodes;
  }

  void firstPutBegan(BlobId id) {
    neverPublished.add(id);
  }

  void published(BlobId id) {
    neverPublished.remove(id);
  }

  void deleted(BlobId id) {
    unlisted.remove(id);
  }

  /** Returns the id if some node has a copy of that blob, but the catalog has no entry. */
  Optional<BlobId> unlisted(String blob) {
    return Optional.of(blob)
        .filter(BlobId::isValid)
        .map(BlobId::new)
        .filter(id -> unlisted.contains(id) && table.get(id).isEmpty());
  }

  /** Takes in a node's report, and returns how the node's copies differ from the catalog. */
  BlobMessage.Instructions onReport(BlobMessage.Report report) {
    Peer sender = report.node();
    nodes.reported(sender, report.intent());
    Map<BlobId, Copy> copies = new LinkedHashMap<>();
    report.copies().forEach(copy -> copies.put(copy.id(), copy));
    table.noteFreed(sender.id(), copies.keySet());
    List<Assignment> assigned = new ArrayList<>();
    List<Entry> concerned =
        table.entries().values().stream()
            .filter(entry -> copies.containsKey(entry.id()) || holder(entry, sender).isPresent())
            .toList();
    for (Entry before : concerned) {
      BlobId id = before.id();
      Optional<Copy> copy = Optional.ofNullable(copies.get(id));
      // The review of one blob may move a name, and so change the entry of another.
      table.get(id).ifPresent(entry -> observe(entry, sender, copy));
      if (copies.isEmpty() && !sender.isClient()) {
        // A new member must learn of its copies in the first response, or it would become ready.
        supervisor.review(id);
      }
      table
          .get(id)
          .flatMap(entry -> holder(entry, sender))
          .filter(holder -> holder.ticket() != copy.map(Copy::ticket).orElse(0L))
          .filter(holder -> assigned.size() < BlobMessage.MAX_ASSIGNMENTS)
          .map(holder -> new Assignment(id, holder.ticket(), supervisor.placement(id).isPutting()))
          .ifPresent(assigned::add);
    }
    List<Notice> notices = new ArrayList<>();
    for (Copy copy : copies.values()) {
      judge(sender, copy).ifPresent(kind -> notices.add(new Notice(copy.id(), kind)));
    }
    return new BlobMessage.Instructions(assigned, notices, reliance(report));
  }

  private void observe(Entry entry, Peer sender, Optional<Copy> copy) {
    Optional<Holder> holder = holder(entry, sender);
    boolean isChanged =
        holder.isPresent()
            ? observeHolder(entry, holder.get(), sender, copy)
            : copy.isPresent() && observeOther(entry, sender, copy.get());
    if (isChanged || (copy.isPresent() && !nodes.stays(sender))) {
      supervisor.review(entry.id());
    }
  }

  private boolean observeHolder(Entry entry, Holder holder, Peer sender, Optional<Copy> copy) {
    Placement placement = supervisor.placement(entry.id());
    if (copy.isEmpty() && holder.wasComplete()) {
      // The node has lost its copy, and starts again like any new holder.
      placement.reported(holder.ticket(), CopyState.PARTIAL);
      return replace(entry, holder, placement.newHolder(sender, false));
    }
    if (!holder.node().equals(sender)) {
      replace(entry, holder, new Holder(sender, holder.ticket(), holder.wasComplete(), false));
    }
    if (copy.isEmpty()) {
      return false;
    }
    CopyState state = copy.get().state();
    if (copy.get().ticket() != holder.ticket()) {
      state = state.hasAllPieces() ? CopyState.SYNCING : CopyState.PARTIAL;
    }
    return placement.reported(holder.ticket(), state) || placement.isPutting();
  }

  private boolean replace(Entry entry, Holder before, Holder after) {
    List<Holder> holders = new ArrayList<>(entry.holders());
    holders.set(holders.indexOf(before), after);
    return table.update(entry.withHolders(holders)).isEmpty();
  }

  /** Adopts a durable copy of a blob that has too few, and a cached copy if it is the last. */
  private boolean observeOther(Entry entry, Peer sender, Copy copy) {
    if (!copy.state().hasAllPieces()) {
      return false;
    }
    Placement placement = supervisor.placement(entry.id());
    placement.foundSource(sender);
    if (!entry.isPublished()
        || sender.isClient()
        || !nodes.stays(sender)
        || entry.holders().size() == CatalogItem.MAX_HOLDERS
        || (copy.ticket() == 0
            ? placement.believedCopies(entry) > 0
            : placement.hasEnoughCopies(entry))) {
      return false;
    }
    Holder adopted = placement.newHolder(sender, true);
    placement.reported(adopted.ticket(), CopyState.SYNCING);
    List<Holder> holders = new ArrayList<>(entry.holders());
    holders.add(adopted);
    return table.update(entry.withHolders(holders)).isEmpty();
  }

  private Optional<Notice.Kind> judge(Peer sender, Copy copy) {
    Optional<Entry> entry = table.get(copy.id());
    if (entry.isEmpty()) {
      return Optional.of(judgeWithoutEntry(sender, copy));
    }
    if (!entry.get().isPublished()) {
      return Optional.of(Notice.Kind.PUT_RUNNING);
    }
    if (copy.ticket() == 0 || holder(entry.get(), sender).isPresent()) {
      return Optional.empty();
    }
    boolean isCancelledDownload =
        copy.ticket() != Copy.UNKNOWN_TICKET && !copy.state().hasAllPieces();
    return isCancelledDownload || supervisor.placement(copy.id()).hasEnoughCopies(entry.get())
        ? Optional.of(Notice.Kind.RELEASED)
        : Optional.empty();
  }

  private Notice.Kind judgeWithoutEntry(Peer sender, Copy copy) {
    if (table
        .tombstone(copy.id())
        .filter(tombstone -> copy.ticket() == 0 || !tombstone.freed().contains(sender.id()))
        .isPresent()) {
      return Notice.Kind.DELETED;
    }
    if (neverPublished.contains(copy.id())) {
      if (copy.ticket() == Copy.UNKNOWN_TICKET) {
        unlisted.add(copy.id());
      }
      return Notice.Kind.PUT_FAILED;
    }
    unlisted.add(copy.id());
    return Notice.Kind.UNLISTED;
  }

  private Reliance reliance(BlobMessage.Report report) {
    int lastCopies = 0;
    int awaited = 0;
    for (Copy copy : report.intent() == Intent.STAY ? List.<Copy>of() : report.copies()) {
      Optional<Entry> entry = table.get(copy.id()).filter(Entry::isPublished);
      if (entry.isEmpty()) {
        continue;
      }
      boolean isHolder = holder(entry.get(), report.node()).filter(Holder::wasComplete).isPresent();
      Placement placement = supervisor.placement(copy.id());
      if ((isHolder || copy.state().hasAllPieces())
          && placement.confirmedCopies(entry.get()) == 0) {
        lastCopies++;
      }
      if ((isHolder || (copy.ticket() != 0 && copy.state().hasAllPieces()))
          && (placement.awaitsMajority(entry.get()) || supervisor.isLookingUp(copy.id()))) {
        awaited++;
      }
    }
    return new Reliance(lastCopies, awaited, nodes.staying() > 0);
  }

  private static Optional<Holder> holder(Entry entry, Peer peer) {
    return entry.holders().stream().filter(each -> each.node().id().equals(peer.id())).findFirst();
  }
}
