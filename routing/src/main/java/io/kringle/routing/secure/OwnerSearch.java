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
 * Looks for the live node nearest to a key where some nodes lie, after Castro et al. 2002, section
 * 5: over several ways at once, and over others again as long as what is found fails the density
 * test.
 *
 * <p>This node asks each node on the way itself, instead of having a message passed on. A peer
 * proves its id when it answers. So a hostile node can hide others but not invent any: of all that
 * answer, the nearest is the owner, once an honest node near the key was asked. Therefore not only
 * the nearest has to answer, but so many others beside it that some of them are honest.
 */
final class OwnerSearch implements NearestPeerQueries.Outcome {
  /** Questions that wait for their answers at a time. */
  private static final int CONCURRENCY = 8;

  /** What one node may name: more than it has leaves and entries near a key. */
  private static final int MAX_NAMED = 80;

  /** Nodes that name what is not there cost no more than so many questions. */
  private static final int MAX_ASKED = 160;

  private final Id key;
  private final Effort effort;
  private final Means means;
  private final Consumer<List<Peer>> done;
  private final Candidates candidates;
  private final AddressSources claims;

  /** Those that this node knows by itself. */
  private final Set<Peer> known = new LinkedHashSet<>();

  private int rounds;
  private int asked;
  private boolean isOver;

  /**
   * How much a search does to be certain.
   *
   * @param witnesses how many nodes nearest to the key have to answer
   * @param ways how many random nodes a round begins with; the first asks those near the key, too
   * @param rounds how many there are at most
   */
  record Effort(int witnesses, int ways, int rounds) {
    /** For a message. */
    static final Effort FULL = new Effort(16, 8, 4);

    /** For an entry of the table, of which there are others. */
    static final Effort LIGHT = new Effort(4, 2, 1);
  }

  /** What all searches of a node share. */
  record Means(
      KnownPeers acquaintances,
      DensityTest density,
      NearestPeerQueries requests,
      AddressBook book,
      int witnessesOfANetwork,
      RandomGenerator random) {}

  /**
   * A search that has not begun.
   *
   * @param done is given the witnesses, of which the first is the owner; none, if no node answers
   */
  OwnerSearch(Id key, Effort effort, Means means, Consumer<List<Peer>> done) {
    this.key = key;
    this.effort = effort;
    this.means = means;
    this.done = done;
    this.candidates = new Candidates(key, means.witnessesOfANetwork);
    this.claims = new AddressSources(means.book);
  }

  /**
   * Begins.
   *
   * @param others nodes to ask besides those that all searches begin with
   */
  void begin(List<Peer> others) {
    known.addAll(means.acquaintances.near(key));
    known.forEach(candidates::name);
    others.forEach(this::ask);
    anotherRound();
  }

  private void anotherRound() {
    rounds++;
    means.acquaintances.some(effort.ways, means.random).forEach(this::ask);
    proceed();
  }

  private void ask(Peer peer) {
    if (candidates.ask(peer)) {
      asked++;
      means.requests.ask(peer, key, this);
    }
  }

  @Override
  public void answered(Peer peer, List<SignedPeer> named) {
    candidates.confirm(peer);
    named.stream()
        .limit(MAX_NAMED)
        .filter(each -> !means.acquaintances.isSelf(each.peer()))
        .forEach(each -> name(peer, each));
    proceed();
  }

  private void name(Peer by, SignedPeer address) {
    claims.add(by, address);
    candidates.name(address.peer());
  }

  @Override
  public void late(Peer peer) {
    candidates.late(peer);
    proceed();
  }

  @Override
  public void silent(Peer peer) {
    candidates.silent(peer);
    means.acquaintances.silent(peer);
    proceed();
  }

  private void proceed() {
    Optional<Peer> next = next();
    while (next.isPresent() && candidates.waiting() < CONCURRENCY) {
      Peer peer = next.get();
      if (known.contains(peer) || claims.hold(peer)) {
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
    boolean isCertain = nearest.size() == effort.witnesses && means.density.isPassed(key, nearest);
    if (isCertain || rounds >= effort.rounds || asked >= MAX_ASKED) {
      isOver = true;
      done.accept(nearest);
    } else {
      anotherRound();
    }
  }
}
