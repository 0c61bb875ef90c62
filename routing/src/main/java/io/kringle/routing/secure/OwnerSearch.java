package io.kringle.routing.secure;

import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.ring.SignedPeer;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * Searches for the live node nearest to a key, even if hostile nodes give false answers. As in
 * Castro et al. 2002, section 5, it searches over several paths in parallel, and over new paths
 * while the result fails the density test.
 *
 * <p>The search is iterative: this node queries each hop itself, and a peer proves its id by
 * responding. So a hostile node can hide nodes but not invent any, and the nearest responder is the
 * owner once an honest node near the key was queried. Therefore enough nodes around the key must
 * respond that some of them are honest.
 */
final class OwnerSearch implements NearestPeerQueries.Outcome {
  /** The maximum number of outstanding queries. */
  private static final int CONCURRENCY = 8;

  /** The maximum number of peers per reply: more than a node's leaves and entries near a key. */
  private static final int MAX_NAMED = 80;

  /** The maximum number of queries, which bounds the cost of false reports. */
  private static final int MAX_ASKED = 160;

  private final Id key;
  private final Effort effort;
  private final Context context;
  private final Consumer<List<Peer>> done;
  private final Candidates candidates;
  private final AddressSources sources;

  /** The peers that this node knows first-hand. */
  private final Set<Peer> known = new LinkedHashSet<>();

  private int rounds;
  private int asked;
  private boolean isOver;

  /**
   * The thoroughness of a search.
   *
   * @param witnesses the number of nodes nearest to the key that must respond
   * @param paths the number of random nodes that start a round; the first round adds those near the
   *     key
   * @param rounds the maximum number of rounds
   */
  record Effort(int witnesses, int paths, int rounds) {
    /** For a message. */
    static final Effort FULL = new Effort(16, 8, 4);

    /** For a table entry, which has alternatives. */
    static final Effort LIGHT = new Effort(4, 2, 1);
  }

  /** The state that all searches of a node share. */
  record Context(
      KnownPeers knownPeers,
      DensityTest density,
      NearestPeerQueries requests,
      AddressBook book,
      int maxWitnessesPerSubnet,
      RandomGenerator random) {}

  /** {@code done} receives the witnesses, the owner first; none if no node responds. */
  OwnerSearch(Id key, Effort effort, Context context, Consumer<List<Peer>> done) {
    this.key = key;
    this.effort = effort;
    this.context = context;
    this.done = done;
    this.candidates = new Candidates(key, context.maxWitnessesPerSubnet);
    this.sources = new AddressSources(context.book);
  }

  /** Starts the search, with {@code others} as additional starting points. */
  void begin(List<Peer> others) {
    known.addAll(context.knownPeers.near(key));
    known.forEach(candidates::name);
    others.forEach(this::ask);
    anotherRound();
  }

  private void anotherRound() {
    rounds++;
    context.knownPeers.some(effort.paths, context.random).forEach(this::ask);
    proceed();
  }

  private void ask(Peer peer) {
    if (candidates.ask(peer)) {
      asked++;
      context.requests.ask(peer, key, this);
    }
  }

  @Override
  public void answered(Peer peer, List<SignedPeer> named) {
    candidates.confirm(peer);
    for (SignedPeer address : named.subList(0, Math.min(MAX_NAMED, named.size()))) {
      if (!context.knownPeers.isSelf(address.peer())) {
        sources.add(peer, address);
        candidates.name(address.peer());
      }
    }
    proceed();
  }

  @Override
  public void late(Peer peer) {
    candidates.late(peer);
    proceed();
  }

  @Override
  public void silent(Peer peer) {
    candidates.silent(peer);
    context.knownPeers.silent(peer);
    proceed();
  }

  private void proceed() {
    Optional<Peer> next = next();
    while (next.isPresent() && candidates.waiting() < CONCURRENCY) {
      Peer peer = next.get();
      if (known.contains(peer) || sources.isVerified(peer)) {
        ask(peer);
      } else {
        candidates.drop(peer);
      }
      next = next();
    }
    if (candidates.waiting() == 0 && !isOver && !candidates.isNearestLate()) {
      conclude();
    }
  }

  private Optional<Peer> next() {
    return !isOver && asked < MAX_ASKED ? candidates.next(effort.witnesses) : Optional.empty();
  }

  private void conclude() {
    List<Peer> nearest = candidates.confirmed(effort.witnesses);
    boolean isCertain =
        nearest.size() == effort.witnesses && context.density.isPassed(key, nearest);
    if (isCertain || rounds >= effort.rounds || asked >= MAX_ASKED) {
      isOver = true;
      done.accept(nearest);
    } else {
      anotherRound();
    }
  }
}
