package io.kringle.blobs.protocol;

import io.kringle.blobs.BlobsConfig;
import io.kringle.blobs.messages.BlobId;
import io.kringle.blobs.messages.BlobMessage;
import io.kringle.blobs.messages.BlobMessage.Copy;
import io.kringle.blobs.messages.CatalogItem.Entry;
import io.kringle.blobs.messages.CatalogItem.Holder;
import io.kringle.blobs.messages.CatalogShards;
import io.kringle.node.spi.LayerContext;
import io.kringle.replication.service.ServiceContext;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.routing.AskOptions;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.stream.Stream;

/**
 * Replaces lost copies of the blobs in one catalog shard, during one term of its leader. It changes
 * only the holders in the catalog; nodes learn of that in the responses to their reports. After a
 * review, it wakes the requests that are held under the id of the blob.
 */
final class CopySupervisor {

  /** The time to live of the candidates that a distant node has named. */
  private static final Duration CANDIDATES_LIFETIME = Duration.ofSeconds(5);

  private final LayerContext node;
  private final ServiceContext context;
  private final BlobsConfig config;
  private final CatalogTable table;
  private final NodeStates nodes;
  private final NodeReports reports;
  private final IntConsumer promptSelf;
  private final Map<BlobId, CopyPlacement> placements = new HashMap<>();

  /** The responses of distant owners; empty while the request is in flight. */
  private final Map<BlobId, Optional<PlacementCandidates>> candidates = new HashMap<>();

  /** The nodes that will be asked to report after this step, each once. */
  private final Set<Peer> toPrompt = new LinkedHashSet<>();

  /** Includes the settled blobs that want only one copy, of which the health must tell. */
  private final Set<BlobId> singles = new LinkedHashSet<>();

  CopySupervisor(
      LayerContext node,
      ServiceContext context,
      CatalogTable table,
      NodeStates nodes,
      NodeReports reports,
      IntConsumer promptSelf) {
    this.reports = reports;
    this.promptSelf = promptSelf;
    this.node = node;
    this.table = table;
    this.nodes = nodes;
    this.context = context;
    config = node.settings().get(BlobsConfig.class);
  }

  /**
   * Asks for reports, since a new leader has no confirmations. The entries of a restored catalog
   * have no holders, so any neighbour may have their files.
   */
  void start() {
    table.entries().keySet().forEach(this::promptHolders);
    if (table.entries().values().stream().anyMatch(entry -> entry.holders().isEmpty())) {
      prompt(node.ring().self());
      node.ring().leafSet().peers().forEach(this::prompt);
    }
  }

  /** Reviews some unsettled blobs, which take turns. Settled blobs cost nothing. */
  void reviewUnsettled(int maxReviews) {
    for (BlobId id : table.unsettled().stream().limit(maxReviews).toList()) {
      table.unsettled().remove(id);
      table.unsettled().add(id);
      table.get(id).ifPresent(this::supervise);
    }
  }

  /** Unsettles the blobs of the holders that have stopped confirming their copies. */
  void noteAbsentHolders() {
    for (Id holder : table.holders()) {
      if (!reports.isConfirming(holder)) {
        table.unsettled().addAll(table.heldBy(holder));
      }
    }
  }

  private void supervise(Entry entry) {
    BlobId id = entry.id();
    if (entry.isPublished() || !placement(id).isAbandoned()) {
      review(id);
      promptHolders(id);
      table.get(id).filter(Entry::isPublished).ifPresent(this::seekSpareCopies);
    } else if (table.remove(id).isEmpty()) {
      removed(entry);
    }
  }

  /** Asks the other nodes with a copy for reports, which make them sources or holders. */
  private void seekSpareCopies(Entry entry) {
    if (placement(entry.id()).believedCopies(entry) == 0) {
      for (NodeReport report : reports.listing(entry.id())) {
        Copy copy = Objects.requireNonNull(report.copies.get(entry.id()));
        if (copy.state().hasAllPieces() && !nodes.isGone(report.node)) {
          prompt(report.node, entry.id());
        }
      }
    }
  }

  /** Returns whether a node must wait before it stops, or a newcomer before it is ready. */
  boolean lacksCopies(BlobMessage.Heartbeat waiting) {
    noteAbsentHolders();
    Stream<Entry> unsettled = table.unsettled().stream().flatMap(id -> table.get(id).stream());
    if (waiting.intent() != BlobMessage.NodePlan.STAY) {
      return unsettled.anyMatch(
          entry -> !entry.isPublished() || !placement(entry.id()).hasMajority(entry));
    }
    // Until the newcomer is a leaf, the blobs seem to have all copies that they can get.
    return nodes.isGone(waiting.node())
        || unsettled
            .filter(Entry::isPublished)
            .anyMatch(
                entry -> placement(entry.id()).isRepairing(entry, () -> candidates(entry.id())));
  }

  /** Adds the blobs that lack anything to a census. */
  void count(Census census) {
    noteAbsentHolders();
    for (BlobId id : table.unsettled()) {
      table.get(id).filter(Entry::isPublished).ifPresent(entry -> census.add(entry, placement(id)));
    }
    singles.stream().filter(id -> !table.unsettled().contains(id)).forEach(census::addSingle);
  }

  CopyPlacement placement(BlobId id) {
    return placements.computeIfAbsent(
        id, any -> new CopyPlacement(context.host().world(), config, nodes));
  }

  /** Adds and removes holders of a blob, as its placement decides. */
  void review(BlobId id) {
    Entry entry = table.entries().get(id);
    if (entry == null) {
      return;
    }
    CopyPlacement placement = placement(id);
    placement.prune(entry);
    if (placement.isSettled(entry)) {
      table.unsettled().remove(id);
      if (entry.copies() == 1) {
        singles.add(id);
      } else {
        singles.remove(id);
      }
      return;
    }
    table.unsettled().add(id);
    Optional<PlacementCandidates> nearby = candidates(id);
    if (nearby.isPresent()) {
      List<Holder> planned = placement.plan(entry, nearby.get());
      if (!planned.equals(entry.holders()) && table.update(entry.withHolders(planned)).isEmpty()) {
        promptMissing(id, planned, entry.holders());
        promptMissing(id, entry.holders(), planned);
      }
      context.wake(id);
    }
  }

  /** Returns the nodes around a blob's id, or empty while they are being looked up. */
  Optional<PlacementCandidates> candidates(BlobId id) {
    Id key = TrackerService.key(id);
    if (node.ring().leafSet().isInSight(key)) {
      return Optional.of(PlacementCandidates.around(key, node.ring()));
    }
    if (candidates.putIfAbsent(id, Optional.empty()) == null) {
      node.routing()
          .ask(
              key,
              new BlobMessage.FindCandidates(),
              AskOptions.DEFAULT,
              response ->
                  context.guard(() -> {
                    // Without a response, this node's neighbours serve as well.
                    PlacementCandidates nearby =
                        TrackerService.peers(response)
                            .map(named -> new PlacementCandidates(named.peers(), named.zones()))
                            .orElseGet(() -> PlacementCandidates.around(key, node.ring()));
                    candidates.put(id, Optional.of(nearby));
                    context.after(CANDIDATES_LIFETIME, () -> candidates.remove(id));
                    review(id);
                  }));
    }
    return candidates.getOrDefault(id, Optional.empty());
  }

  /** Returns whether the holders of a blob cannot be planned until a distant node responds. */
  boolean isLookingUp(BlobId id) {
    return Optional.<PlacementCandidates>empty().equals(candidates.get(id));
  }

  /** Forgets a blob that has left the catalog, and lets its holders free their space. */
  void removed(Entry entry) {
    BlobId id = entry.id();
    promptMissing(id, entry.holders(), List.of());
    placement(id).sources(entry).forEach(source -> prompt(source, id));
    promptAllWithCopy(id);
    placements.remove(id);
    singles.remove(id);
    context.wake(id);
  }

  void promptAllWithCopy(BlobId id) {
    reports.listing(id).forEach(report -> prompt(report.node, id));
  }

  /** Asks the holders for overdue reports. A silent one is asked only if the ring knows it. */
  void promptHolders(BlobId id) {
    for (Holder holder : table.get(id).map(Entry::holders).orElse(List.of())) {
      if (placement(id).awaitsReport(holder)) {
        node.ring()
            .leafSet()
            .find(holder.node().id())
            .or(() -> Optional.of(holder.node()).filter(any -> !placement(id).isSilent(holder)))
            .ifPresent(peer -> prompt(peer, id));
      }
    }
  }

  private void promptMissing(BlobId id, List<Holder> holders, List<Holder> from) {
    holders.stream()
        .filter(holder -> from.stream().noneMatch(other -> other.ticket() == holder.ticket()))
        .forEach(holder -> prompt(holder.node(), id));
  }

  private void prompt(Peer peer, BlobId id) {
    reports.of(peer.id()).ifPresent(report -> report.open.add(id));
    prompt(peer);
  }

  private void prompt(Peer peer) {
    if (toPrompt.isEmpty()) {
      context.after(Duration.ZERO, this::sendPrompts);
    }
    toPrompt.add(peer);
  }

  private void sendPrompts() {
    List<Peer> peers = List.copyOf(toPrompt);
    toPrompt.clear();
    int shard = CatalogShards.ALL.at(context.id());
    for (Peer peer : peers) {
      if (peer.id().equals(node.ring().self().id())) {
        promptSelf.accept(shard);
      } else {
        context.host().world().send(peer, new BlobMessage.ReportNow(shard));
      }
    }
  }
}
