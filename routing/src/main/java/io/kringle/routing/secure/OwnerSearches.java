package io.kringle.routing.secure;

import io.kringle.ring.Deadlines;
import io.kringle.ring.Id;
import io.kringle.ring.Invariant;
import io.kringle.ring.LeafSet;
import io.kringle.ring.Peer;
import io.kringle.ring.RingListener;
import io.kringle.ring.RingView;
import io.kringle.ring.SignedPeer;
import io.kringle.ring.World;
import io.kringle.routing.messages.SequenceGenerator;
import io.kringle.routing.secure.OwnerSearch.Effort;
import io.kringle.routing.table.RoundTrips;
import io.kringle.routing.table.RoutingTable;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Finds the owners of keys if no node is trusted, and answers the searches of others in any case.
 *
 * <p>Invariant: at most {@value #MAX_SIZE} keys are searched for at a time, each once, however many
 * wait for its owner.
 */
public final class OwnerSearches implements RingListener {
  static final int MAX_SIZE = 1_024;

  private final RingView ring;
  private final Trust trust;
  private final RoutingTable table;
  private final KnownPeers acquaintances;
  private final AddressBook book;
  private final NearestPeerQueries requests;
  private final OwnerSearch.Means means;
  private final SequenceGenerator sequences;
  private final SelfLookup ownPlace;
  private final World world;
  private final Map<Id, List<Consumer<Peer>>> inFlight = new LinkedHashMap<>();

  /**
   * No search yet.
   *
   * @param usual the table that serves if all nodes are trusted
   */
  public OwnerSearches(
      World world,
      RingView ring,
      SecureRoutingConfig defence,
      RoutingTable usual,
      RoundTrips trips,
      Deadlines deadlines,
      SequenceGenerator sequences) {
    this.world = world;
    this.ring = ring;
    this.trust = defence.trust();
    this.sequences = sequences;
    ConstrainedCells cells = new ConstrainedCells(ring.self().id(), defence.entriesOfANetwork());
    table = trust == Trust.NO_NODE ? cells.table() : usual;
    acquaintances = new KnownPeers(ring, table);
    book = new AddressBook(defence.signatures());
    requests = new NearestPeerQueries(world, book, trips, deadlines, sequences);
    means =
        new OwnerSearch.Means(
            acquaintances,
            new DensityTest(ring),
            requests,
            book,
            defence.leavesOfANetwork(),
            world.random());
    // Only in simulations do nodes trust no other and have no signatures.
    LongSupplier numbers =
        defence
            .signatures()
            .<LongSupplier>map(own -> () -> own.secret(world.random()))
            .orElse(sequences::next);
    ownPlace = new SelfLookup(world, ring, book, numbers, this::lookAround);
    if (trust == Trust.NO_NODE) {
      ring.listen(this);
      ring.listen(new TableSurvey(world, ring, cells, this::survey));
      ring.listen(ownPlace);
    }
  }

  /** Leaves have to know how to name each other, from the beginning. */
  @Override
  public void arrived(Peer leaf) {
    if (!book.knows(leaf)) {
      world.send(leaf, book.request(sequences.next(), ring.self().id()));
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

  /** A peer has shown that it lives. It is of use as an entry if it can be named. */
  public void heard(Peer peer) {
    if (trust == Trust.NO_NODE && book.knows(peer)) {
      table.offer(peer, world.now(), world.now());
    }
  }

  /** A peer says where it is. That is checked if it may be named to others. */
  public void introduced(Peer from, SignedPeer address) {
    boolean isOfUse = ring.leafSet().contains(from.id()) || table.wants(from.id());
    if (trust == Trust.NO_NODE && isOfUse && address.peer().equals(from)) {
      book.check(address);
      heard(from);
    }
  }

  /**
   * Looks for the owner of a key, unless this node knows it: of its leaves it has no need to ask
   * others. With too many searches under way, or if no node answers, nothing is done, as if the
   * message that waits for it were lost.
   */
  public void find(Id key, Consumer<Peer> done) {
    List<Consumer<Peer>> others = inFlight.get(key);
    if (isAmongLeaves(key)) {
      done.accept(ring.leafSet().closest(key));
    } else if (others != null) {
      others.add(done);
    } else if (inFlight.size() < MAX_SIZE) {
      inFlight.put(key, new ArrayList<>(List.of(done)));
      new OwnerSearch(key, Effort.FULL, means, nearest -> found(key, nearest)).begin(List.of());
    }
  }

  private boolean isAmongLeaves(Id key) {
    LeafSet leaves = ring.leafSet();
    return leaves.arc().contains(key) || leaves.covers(key) && !leaves.mayHaveGaps();
  }

  private void found(Id key, List<Peer> nearest) {
    List<Consumer<Peer>> waiting = inFlight.remove(key);
    if (waiting != null && !nearest.isEmpty()) {
      waiting.forEach(each -> each.accept(nearest.get(0)));
    }
  }

  /** A peer that answers is heard, and so becomes an entry if it is nearer to the point. */
  private void survey(Id point) {
    new OwnerSearch(point, Effort.LIGHT, means, heardAlready -> {}).begin(List.of());
  }

  private void lookAround(List<Peer> others) {
    new OwnerSearch(ring.self().id(), Effort.FULL, means, ring::found).begin(others);
  }

  /** Names peers near a key to a node that searches. */
  public void requested(Peer from, long sequence, Id key) {
    if (ring.isActive()) {
      world.send(from, book.answer(sequence, acquaintances.near(key)));
    }
  }

  public void answered(Peer from, long sequence, List<SignedPeer> named) {
    ownPlace.answered(from, sequence);
    requests.answered(from, sequence, named);
  }

  public void checkInvariants() {
    Invariant.holds(inFlight.size() <= MAX_SIZE, "searches are bounded");
    book.checkInvariants();
    requests.checkInvariants();
    table.checkInvariants();
  }
}
