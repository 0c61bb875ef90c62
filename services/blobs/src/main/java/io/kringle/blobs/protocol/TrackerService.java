package io.kringle.blobs.protocol;

import io.kringle.blobs.messages.BlobId;
import io.kringle.blobs.messages.BlobMessage;
import io.kringle.blobs.protocol.swarm.Tracker;
import io.kringle.common.Async;
import io.kringle.common.Result;
import io.kringle.common.access.Grant;
import io.kringle.common.access.Role;
import io.kringle.node.spi.LayerContext;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.World;
import io.kringle.routing.AskOptions;
import io.kringle.routing.Responder;
import io.kringle.routing.Routing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Tells nodes which peers have a blob, like a BitTorrent tracker, for the blobs whose ids this node
 * owns, and announces this node to other trackers.
 */
public final class TrackerService {
  private static final int MAX_ENTRIES = 100_000;

  /** A smaller sample gets all sources. A larger one gets only one, to spare the holders. */
  private static final int SMALL_SAMPLE = 8;

  private static final AskOptions TIMEOUT = AskOptions.within(Duration.ofSeconds(2));

  private final LayerContext node;
  private final CatalogClient catalog;
  private final Tracker tracker = new Tracker(MAX_ENTRIES);

  TrackerService(LayerContext node, CatalogClient catalog) {
    this.node = node;
    this.catalog = catalog;
  }

  void listen(NodeStates nodes) {
    Routing routing = node.routing();
    routing.onDeliver(
        BlobMessage.Announce.class,
        (delivery, request, responder) -> {
          List<Peer> peers = sample(delivery.origin(), request);
          // In a large ring, a client's token is unknown here until it connects.
          if (node.world().links().grant(delivery.origin()).equals(Grant.NOTHING)) {
            reply(responder, peers);
          } else {
            replyIfPermitted(delivery.origin(), request.id(), responder, peers);
          }
        });
    routing.onDeliver(
        BlobMessage.ListPeers.class,
        (delivery, request, responder) -> {
          long now = node.world().now();
          List<Peer> peers = new ArrayList<>(tracker.peers(request.id(), false, now));
          peers.addAll(tracker.peers(request.id(), true, now));
          replyIfPermitted(delivery.origin(), request.id(), responder, peers);
        });
    routing.onDeliver(
        BlobMessage.FindCandidates.class,
        (delivery, request, responder) -> {
          PlacementCandidates nearby = PlacementCandidates.around(delivery.key(), node.ring());
          responder.reply(new BlobMessage.Peers(nearby.nodes(), nearby.zones()));
        });
    routing.onDeliver(
        BlobMessage.ListKnownMembers.class,
        (delivery, request, responder) -> reply(responder, nodes.knownMembers().toList()));
  }

  private List<Peer> sample(Peer origin, BlobMessage.Announce request) {
    World world = node.world();
    return tracker.announce(
        request.id(),
        origin,
        request.isComplete(),
        request.isDialable() && !origin.isClient(),
        world.now(),
        world.random());
  }

  /** A token with prefixes learns only of the peers of its own blobs. */
  private void replyIfPermitted(Peer origin, BlobId id, Responder responder, List<Peer> peers) {
    BlobPermissions permissions = BlobPermissions.of(node.world(), origin);
    if (origin.isClient() && permissions.isRestricted()) {
      permissions
          .require(Role.READ, id, catalog)
          .start(verdict -> reply(responder, verdict.isOk() ? peers : List.of()));
    } else {
      reply(responder, peers);
    }
  }

  private static void reply(Responder responder, List<Peer> peers) {
    responder.reply(
        new BlobMessage.Peers(peers.stream().limit(BlobMessage.MAX_PEERS).toList(), List.of()));
  }

  /** Announces this node, and returns other peers of the blob. It never fails. */
  public Async<List<Peer>> announce(BlobId id, boolean isComplete) {
    Peer self = node.ring().self();
    return ask(id, new BlobMessage.Announce(id, isComplete, self.endpoint().isDialable()))
        .map(sample -> {
          List<Peer> sources = isComplete ? List.of() : catalog.knownSources(id);
          if (sample.size() >= SMALL_SAMPLE && !sources.isEmpty()) {
            // The sample may consist of readers of other ranges.
            sources = List.of(sources.get(node.world().random().nextInt(sources.size())));
          }
          return Stream.concat(sample.stream(), sources.stream())
              .filter(peer -> !peer.isClient() && !peer.id().equals(self.id()))
              .distinct()
              .toList();
        });
  }

  /** Sends a request to a blob's tracker. Without a response, the list of peers is empty. */
  Async<List<Peer>> ask(BlobId id, BlobMessage request) {
    return done ->
        node.routing()
            .ask(
                key(id),
                request,
                TIMEOUT,
                response ->
                    done.accept(
                        Result.ok(
                            peers(response).map(BlobMessage.Peers::peers).orElse(List.of()))));
  }

  static Optional<BlobMessage.Peers> peers(Result<Message> response) {
    return response instanceof Result.Ok<Message> ok
            && ok.value() instanceof BlobMessage.Peers peers
        ? Optional.of(peers)
        : Optional.empty();
  }

  /** Returns the position of a blob on the ring: the first bytes of its id. */
  static Id key(BlobId id) {
    return Id.fromBytes(id.toBytes(), 0);
  }

  Tracker table() {
    return tracker;
  }
}
