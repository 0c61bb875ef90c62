package io.kringle.routing.secure;

import io.kringle.common.Invariant;
import io.kringle.ring.Id;
import io.kringle.ring.LeafSet;
import io.kringle.ring.Peer;
import io.kringle.ring.RingListener;
import io.kringle.ring.SignedPeer;
import io.kringle.routing.messages.RoutingMessage;
import io.kringle.routing.messages.RoutingMessage.NearestReply;
import io.kringle.routing.messages.RoutingMessage.NearestRequest;
import io.kringle.routing.messages.RoutingMessage.SignedNearestReply;
import io.kringle.routing.messages.RoutingMessage.SignedNearestRequest;
import io.kringle.routing.secure.OwnerSearch.Effort;
import io.kringle.routing.table.RoutingContext;
import io.kringle.routing.table.RoutingTable;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Runs this node's attack-resistant searches for a key's owner, and answers the search queries of
 * other nodes. It answers them in any routing mode.
 *
 * <p>Invariant: at most {@value #MAX_SEARCHES} keys are searched concurrently, each once, however
 * many callers wait.
 */
public final class OwnerSearches implements RingListener {
  static final int MAX_SEARCHES = 1_024;

  private final Trust trust;
  private final RoutingTable table;
  private final KnownPeers knownPeers;
  private final AddressBook book;
  private final NearestPeerQueries requests;
  private final OwnerSearch.Context context;
  private final SelfLookup selfLookup;
  private final RoutingContext node;
  private final Map<Id, List<Consumer<Peer>>> inFlight = new LinkedHashMap<>();

  /** The router's own table is used if all nodes are trusted. */
  public OwnerSearches(RoutingContext node, SecureRoutingConfig security) {
    this.node = node;
    this.trust = security.trust();
    ConstrainedCells cells =
        new ConstrainedCells(node.ring.self().id(), security.maxEntriesPerSubnet());
    table = trust == Trust.NO_NODE ? cells.table() : node.table;
    knownPeers = new KnownPeers(node.ring, table);
    book = new AddressBook(security.signatures());
    requests = new NearestPeerQueries(node, book);
    context =
        new OwnerSearch.Context(
            knownPeers,
            new DensityTest(node.ring),
            requests,
            book,
            security.maxLeavesPerSubnet(),
            node.world.random());
    // Only simulations use secure routing without signatures.
    LongSupplier numbers =
        security
            .signatures()
            .<LongSupplier>map(own -> () -> own.secret(node.world.random()))
            .orElse(node.sequences::next);
    selfLookup = new SelfLookup(node, book, numbers, this::findNeighbours);
    if (trust == Trust.NO_NODE) {
      node.ring.listen(this);
      node.ring.listen(new TableSurvey(node.world, node.ring, cells, this::survey));
      node.ring.listen(selfLookup);
    }
  }

  /** Exchanges signed addresses with a new leaf, so that each can report the other. */
  @Override
  public void arrived(Peer leaf) {
    if (!book.knows(leaf)) {
      node.world.send(leaf, book.request(node.sequences.next(), node.ring.self().id()));
    }
  }

  @Override
  public void met(Peer peer) {
    heard(peer);
  }

  @Override
  public void lost(Peer peer) {
    table.remove(peer.id());
  }

  /** Offers a live peer to the table, if its address is verified. */
  public void heard(Peer peer) {
    if (trust == Trust.NO_NODE && book.knows(peer)) {
      table.offer(peer, node.world.now(), node.world.now());
    }
  }

  /** Verifies a peer's own address, if this node may have to report it. */
  private void introduced(Peer from, SignedPeer address) {
    boolean isOfUse = node.ring.leafSet().contains(from.id()) || table.wants(from.id());
    if (trust == Trust.NO_NODE && isOfUse && address.peer().equals(from)) {
      book.check(address);
      heard(from);
    }
  }

  /**
   * Finds the owner of a key, without a search if the leaves cover it. If too many searches are
   * running, or no node responds, {@code done} is not called, as if the message were lost.
   */
  public void find(Id key, Consumer<Peer> done) {
    List<Consumer<Peer>> others = inFlight.get(key);
    if (isAmongLeaves(key)) {
      done.accept(node.ring.leafSet().closest(key));
    } else if (others != null) {
      others.add(done);
    } else if (inFlight.size() < MAX_SEARCHES) {
      inFlight.put(key, new ArrayList<>(List.of(done)));
      new OwnerSearch(key, Effort.FULL, context, nearest -> found(key, nearest)).begin(List.of());
    }
  }

  private boolean isAmongLeaves(Id key) {
    LeafSet leaves = node.ring.leafSet();
    return leaves.arc().contains(key) || leaves.covers(key) && !leaves.mayHaveGaps();
  }

  private void found(Id key, List<Peer> nearest) {
    List<Consumer<Peer>> waiting = inFlight.remove(key);
    if (waiting != null && !nearest.isEmpty()) {
      waiting.forEach(each -> each.accept(nearest.get(0)));
    }
  }

  /** Needs no callback: each peer that responds is offered to the table. */
  private void survey(Id point) {
    new OwnerSearch(point, Effort.LIGHT, context, heardAlready -> {}).begin(List.of());
  }

  private void findNeighbours(List<Peer> others) {
    new OwnerSearch(node.ring.self().id(), Effort.FULL, context, node.ring::discovered)
        .begin(others);
  }

  /** Answers another node's search. */
  private void requested(Peer from, long sequence, Id key) {
    if (node.ring.isActive()) {
      node.world.send(from, book.answer(sequence, knownPeers.near(key)));
    }
  }

  /** Handles a message of a search; returns false for any other message. */
  public boolean received(Peer from, RoutingMessage message) {
    switch (message) {
      case NearestRequest request -> requested(from, request.sequence(), request.key());
      case NearestReply reply ->
          answered(
              from, reply.sequence(), reply.peers().stream().map(AddressBook::unsigned).toList());
      case SignedNearestRequest request -> {
        introduced(from, request.sender());
        requested(from, request.sequence(), request.key());
      }
      case SignedNearestReply reply -> {
        introduced(from, reply.sender());
        answered(from, reply.sequence(), reply.peers());
      }
      default -> {
        return false;
      }
    }
    return true;
  }

  private void answered(Peer from, long sequence, List<SignedPeer> named) {
    selfLookup.answered(from, sequence);
    requests.answered(from, sequence, named);
  }

  public void checkInvariants() {
    Invariant.holds(
        inFlight.size() <= MAX_SEARCHES,
        "more searches for the owner of a key are running than the limit allows");
    book.checkInvariants();
    requests.checkInvariants();
    table.checkInvariants();
  }
}
