package io.kringle.blobs.protocol;

import io.kringle.blobs.messages.BlobId;
import io.kringle.blobs.messages.BlobMessage;
import io.kringle.blobs.messages.BlobMessage.Assignment;
import io.kringle.blobs.messages.BlobMessage.Copy;
import io.kringle.blobs.messages.BlobMessage.CopyState;
import io.kringle.blobs.messages.BlobMessage.Instructions;
import io.kringle.blobs.messages.BlobMessage.NodePlan;
import io.kringle.blobs.messages.BlobMessage.Notice;
import io.kringle.blobs.messages.BlobMessage.Reliance;
import io.kringle.blobs.messages.BlobMessage.Report;
import io.kringle.blobs.messages.CatalogItem;
import io.kringle.blobs.messages.CatalogItem.Entry;
import io.kringle.blobs.messages.CatalogItem.Holder;
import io.kringle.replication.service.CollectionView;
import io.kringle.ring.Peer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Compares the blob copies that nodes report with one shard of the catalog, for one term. It looks
 * only at the blobs that have changed on either side, and at those on which they differ.
 */
record ReportHandler(
    CatalogTable table,
    CopySupervisor supervisor,
    NodeStates nodes,
    NodeReports reports,
    CollectionView items) {

  /** Returns whether some node has a copy of a blob that has neither an entry nor a tombstone. */
  boolean isUnlisted(BlobId id) {
    return table.get(id).isEmpty()
        && reports.listing(id).stream()
            .anyMatch(each -> !isDeleted(each.node, Objects.requireNonNull(each.copies.get(id))));
  }

  /** Takes in a node's report, and returns how the node's copies differ from the catalog. */
  Instructions onReport(Report report) {
    Peer sender = report.node();
    nodes.reported(sender, report.intent());
    NodeReport sum = reports.apply(report).orElse(null);
    if (sum == null) {
      return new Instructions(
          false, reports.token(), List.of(), List.of(), new Reliance(0, 0, true));
    }
    table.noteFreed(sender.id(), sum.copies.keySet());
    if (report.isFull() || report.intent() != NodePlan.STAY) {
      sum.open.addAll(sum.copies.keySet());
      sum.open.addAll(table.heldBy(sender.id()));
    }
    List<Assignment> assigned = new ArrayList<>();
    List<Notice> notices = new ArrayList<>();
    for (BlobId id : List.copyOf(sum.open)) {
      if (compare(id, sum, assigned, notices)) {
        sum.open.remove(id);
      }
    }
    Reliance reliance = reliance(report.intent(), sum);
    if (!isWorthKeeping(sum, notices)) {
      reports.drop(sum);
    }
    return new Instructions(true, reports.token(), assigned, notices, reliance);
  }

  /** A node whose report is not kept sends a full one after each heartbeat. */
  private boolean isWorthKeeping(NodeReport sum, List<Notice> notices) {
    if (!table.heldBy(sum.node.id()).isEmpty()) {
      return true;
    }
    // Otherwise a client could fill the memory with ids that it has made up.
    boolean isInvented =
        sum.node.isClient() && notices.stream().anyMatch(each -> table.get(each.id()).isEmpty());
    return !sum.copies.isEmpty() && !isInvented && items.memoryRefusal().isEmpty();
  }

  /** Adds the instructions for one blob, and returns whether the node and the catalog agree. */
  private boolean compare(
      BlobId id, NodeReport sum, List<Assignment> assigned, List<Notice> notices) {
    Optional<Copy> copy = Optional.ofNullable(sum.copies.get(id));
    boolean isRecorded = table.get(id).map(entry -> observe(entry, sum, copy)).orElse(true);
    if (sum.copies.isEmpty() && !sum.node.isClient()) {
      // A new member must learn of its copies in the first response, or it would become ready.
      supervisor.review(id);
    }
    Optional<Holder> holder = table.get(id).flatMap(entry -> holder(entry, sum.node));
    boolean hasItsTicket =
        holder.map(Holder::ticket).orElse(0L).equals(copy.map(Copy::ticket).orElse(0L));
    if (holder.isPresent() && !hasItsTicket && assigned.size() < BlobMessage.MAX_ASSIGNMENTS) {
      Entry entry = table.get(id).orElseThrow();
      CopyPlacement placement = supervisor.placement(id);
      assigned.add(
          new Assignment(
              id,
              holder.get().ticket(),
              placement.isPutting(),
              placement.isGrowing(entry),
              entry.length(),
              entry.tokenOf(Optional.empty())));
    }
    Optional<Notice.Kind> notice = copy.flatMap(each -> judge(sum.node, each));
    notice.ifPresent(kind -> notices.add(new Notice(id, kind)));
    return isRecorded && hasItsTicket && notice.isEmpty();
  }

  /** Returns false if the entry does not yet show the holder as it is now. */
  private boolean observe(Entry entry, NodeReport sum, Optional<Copy> copy) {
    Optional<Holder> holder = holder(entry, sum.node);
    boolean isChanged =
        holder.isPresent()
            ? observeHolder(entry, holder.get(), sum, copy)
            : copy.isPresent() && observeOther(entry, sum, copy.get());
    if (isChanged || (copy.isPresent() && !nodes.stays(sum.node))) {
      supervisor.review(entry.id());
    }
    return table.get(entry.id()).flatMap(now -> holder(now, sum.node)).stream()
        .allMatch(now -> now.node().equals(sum.node));
  }

  private boolean observeHolder(Entry entry, Holder holder, NodeReport sum, Optional<Copy> copy) {
    CopyPlacement placement = supervisor.placement(entry.id());
    Peer sender = sum.node;
    if (copy.isEmpty() && holder.wasComplete()) {
      // The node has lost its copy, and starts again like any new holder.
      placement.reported(holder.ticket(), CopyState.PARTIAL, sum);
      replace(entry, holder, placement.newHolder(sender, false));
      return true;
    }
    if (!holder.node().equals(sender)) {
      replace(entry, holder, new Holder(sender, holder.ticket(), holder.wasComplete(), false));
    }
    CopyState state = copy.map(Copy::state).orElse(CopyState.PARTIAL);
    if (copy.map(Copy::ticket).orElse(0L) != holder.ticket()) {
      state = state.hasAllPieces() ? CopyState.SYNCING : CopyState.PARTIAL;
    }
    return placement.reported(holder.ticket(), state, sum) || placement.isPutting();
  }

  private void replace(Entry entry, Holder before, Holder after) {
    List<Holder> holders = new ArrayList<>(entry.holders());
    holders.set(holders.indexOf(before), after);
    table.update(entry.withHolders(holders));
  }

  /** Adopts a durable copy of a blob that has too few, and a cached copy if it is the last. */
  private boolean observeOther(Entry entry, NodeReport sum, Copy copy) {
    Peer sender = sum.node;
    if (!copy.state().hasAllPieces()) {
      return false;
    }
    CopyPlacement placement = supervisor.placement(entry.id());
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
    placement.reported(adopted.ticket(), CopyState.SYNCING, sum);
    List<Holder> holders = new ArrayList<>(entry.holders());
    holders.add(adopted);
    return table.update(entry.withHolders(holders)).isEmpty();
  }

  private Optional<Notice.Kind> judge(Peer sender, Copy copy) {
    Optional<Entry> entry = table.get(copy.id());
    if (entry.isEmpty()) {
      return Optional.of(isDeleted(sender, copy) ? Notice.Kind.DELETED : Notice.Kind.UNLISTED);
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

  private boolean isDeleted(Peer sender, Copy copy) {
    return table
        .tombstone(copy.id())
        .filter(tombstone -> copy.ticket() == 0 || !tombstone.freed().contains(sender.id()))
        .isPresent();
  }

  private Reliance reliance(NodePlan intent, NodeReport sum) {
    int lastCopies = 0;
    int awaited = 0;
    for (Copy copy : intent == NodePlan.STAY ? List.<Copy>of() : sum.copies.values()) {
      Optional<Entry> entry = table.get(copy.id()).filter(Entry::isPublished);
      if (entry.isEmpty()) {
        continue;
      }
      boolean isHolder = holder(entry.get(), sum.node).filter(Holder::wasComplete).isPresent();
      CopyPlacement placement = supervisor.placement(copy.id());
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
