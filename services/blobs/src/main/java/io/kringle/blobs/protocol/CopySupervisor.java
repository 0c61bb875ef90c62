package io.kringle.blobs.protocol;

import io.kringle.blobs.BlobsConfig;
import io.kringle.blobs.messages.BlobId;
import io.kringle.blobs.messages.BlobMessage;
import io.kringle.blobs.messages.CatalogItem.Entry;
import io.kringle.blobs.messages.CatalogItem.Holder;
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
import java.util.Optional;
import java.util.Set;

/**
 * Keeps the wanted number of durable copies of every blob, during one term of the catalog's leader.
 * It changes only the holders in the catalog; nodes learn of that in the responses to their
 * reports. After a review, it wakes the requests that are held under the id of the blob.
 */
final class CopySupervisor {
  private static final Duration TICK = Duration.ofSeconds(1);

  /** The time to live of the candidates that a distant node has named. */
  private static final Duration CANDIDATES_LIFETIME = Duration.ofSeconds(5);

  private final LayerContext node;
  private final ServiceContext context;
  private final BlobsConfig config;
  private final CatalogTable table;
  private final NodeStates nodes;
  private final Runnable promptSelf;
  private final Map<BlobId, Placement> placements = new HashMap<>();

  /** The responses of distant owners; empty while the request is in flight. */
  private final Map<BlobId, Optional<PlacementCandidates>> candidates = new HashMap<>();

  /** The nodes that will be asked to report after this step, each once. */
  private final Set<Peer> toPrompt = new LinkedHashSet<>();

  private boolean isTicking;

  CopySupervisor(
      LayerContext node,
      ServiceContext context,
      CatalogTable table,
      NodeStates nodes,
      Runnable promptSelf) {
    this.promptSelf = promptSelf;
    this.node = node;
    this.table = table;
    this.nodes = nodes;
    this.context = context;
    config = node.settings().get(BlobsConfig.class);
  }

  /** Reviews all blobs once a second, for as long as there are any. */
  void start() {
    if (!isTicking && !table.entries().isEmpty()) {
      isTicking = true;
      context.after(TICK, this::tick);
    }
  }

  private void tick() {
    isTicking = false;
    start();
    for (Entry entry : List.copyOf(table.entries().values())) {
      if (entry.isPublished() || !placement(entry.id()).isAbandoned()) {
        review(entry.id());
        promptHolders(entry.id());
      } else if (table.remove(entry.id()).isEmpty()) {
        removed(entry);
      }
    }
  }

  Placement placement(BlobId id) {
    return placements.computeIfAbsent(
        id, any -> new Placement(context.host().world(), config, nodes));
  }

  /** Adds and removes holders of a blob, as its placement decides. */
  void review(BlobId id) {
    Entry entry = table.entries().get(id);
    if (entry == null) {
      return;
    }
    Placement placement = placement(id);
    placement.prune(entry);
    if (placement.isSettled(entry)) {
      return;
    }
    Optional<PlacementCandidates> nearby = candidates(id);
    if (nearby.isPresent()) {
      List<Holder> planned = placement.plan(entry, nearby.get());
      if (!planned.equals(entry.holders()) && table.update(entry.withHolders(planned)).isEmpty()) {
        promptMissing(planned, entry.holders());
        promptMissing(entry.holders(), planned);
      }
      context.wake(id);
    }
  }

  /** Returns the nodes around a blob's id, or empty while they are being looked up. */
  Optional<PlacementCandidates> candidates(BlobId id) {
    Id key = TrackerService.key(id);
    if (node.ring().leafSet().covers(key)) {
      return Optional.of(PlacementCandidates.around(key, node.ring()));
    }
    if (candidates.putIfAbsent(id, Optional.empty()) == null) {
      node.routing()
          .ask(
              key,
              new BlobMessage.FindCandidates(),
              AskOptions.DEFAULT,
              response ->
                  context.guard(
                      () -> {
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
    promptMissing(entry.holders(), List.of());
    placement(entry.id()).sources(entry).forEach(this::prompt);
    placements.remove(entry.id());
    context.wake(entry.id());
  }

  /**
   * Asks this node and its leaves for reports. A new leader has no confirmations, and the entries
   * of a restored catalog have no holders.
   */
  void promptAll() {
    prompt(node.ring().self());
    node.ring().leafSet().peers().forEach(this::prompt);
  }

  /** Asks the holders for overdue reports. A silent one is asked only if the ring knows it. */
  void promptHolders(BlobId id) {
    for (Holder holder : table.get(id).map(Entry::holders).orElse(List.of())) {
      if (placement(id).awaitsReport(holder)) {
        node.ring()
            .leafSet()
            .find(holder.node().id())
            .or(() -> Optional.of(holder.node()).filter(any -> !placement(id).isSilent(holder)))
            .ifPresent(this::prompt);
      }
    }
  }

  private void promptMissing(List<Holder> holders, List<Holder> from) {
    holders.stream()
        .filter(holder -> from.stream().noneMatch(other -> other.ticket() == holder.ticket()))
        .forEach(holder -> prompt(holder.node()));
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
    for (Peer peer : peers) {
      if (peer.id().equals(node.ring().self().id())) {
        promptSelf.run();
      } else {
        context.host().world().send(peer, new BlobMessage.ReportNow());
      }
    }
  }
}
