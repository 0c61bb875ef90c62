package io.kringle.routing.secure;

import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.ring.SubnetCounter;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The peers that a search has heard of, those nearest to its key first. One that is named at two
 * addresses counts as two, so that a false address does not hide the true one.
 */
public final class Candidates {
  private static final Comparator<Peer> BY_NAME =
      Comparator.comparing(Peer::id, Comparator.reverseOrder())
          .thenComparing(peer -> peer.endpoint().toString())
          .thenComparingLong(Peer::incarnation);

  private final Id key;
  private final int ofANetwork;
  private final TreeMap<Candidate, State> candidates = new TreeMap<>();

  /** How many are {@code ASKED}. */
  private int waiting;

  private record Candidate(Id distance, Peer peer) implements Comparable<Candidate> {
    /** Of two at the same distance the higher one owns the key. */
    @Override
    public int compareTo(Candidate other) {
      int order = distance.compareTo(other.distance);
      return order != 0 || peer.equals(other.peer) ? order : BY_NAME.compare(peer, other.peer);
    }
  }

  private enum State {
    /** Another node says that it is there. */
    NAMED,
    ASKED,
    /** It is asked once more. */
    LATE,
    /** It has answered, so it is what it was named as. */
    CONFIRMED,
    SILENT
  }

  /**
   * No peer yet.
   *
   * @param ofANetwork how many of the nearest that count may come from one network: a crowd there
   *     must not be all that is asked
   */
  public Candidates(Id key, int ofANetwork) {
    this.key = key;
    this.ofANetwork = ofANetwork;
  }

  private Candidate candidate(Peer peer) {
    return new Candidate(key.distanceTo(peer.id()), peer);
  }

  public void name(Peer peer) {
    candidates.putIfAbsent(candidate(peer), State.NAMED);
  }

  /** Forgets a peer that is not where it was named; another node may name it anew. */
  void drop(Peer peer) {
    candidates.remove(candidate(peer));
  }

  /** Takes down that a peer is asked; false if it was before. */
  public boolean ask(Peer peer) {
    boolean isNew = candidates.getOrDefault(candidate(peer), State.NAMED) == State.NAMED;
    if (isNew) {
      put(peer, State.ASKED);
      waiting++;
    }
    return isNew;
  }

  public void late(Peer peer) {
    put(peer, State.LATE);
  }

  public void confirm(Peer peer) {
    put(peer, State.CONFIRMED);
  }

  public void silent(Peer peer) {
    put(peer, State.SILENT);
  }

  private void put(Peer peer, State state) {
    if (candidates.put(candidate(peer), state) == State.ASKED) {
      waiting--;
    }
  }

  /** How many have been asked and are not late. */
  public int waiting() {
    return waiting;
  }

  /** Whether one that is late may be the nearest of all. */
  public boolean isNearestLate() {
    return candidates.values().stream()
        .filter(state -> state == State.LATE || state == State.CONFIRMED)
        .findFirst()
        .filter(State.LATE::equals)
        .isPresent();
  }

  /** The nearest that was not asked, if it is among so many nearest that answer in time. */
  public Optional<Peer> next(int nearest) {
    SubnetCounter networks = new SubnetCounter(ofANetwork);
    int seen = 0;
    for (Map.Entry<Candidate, State> each : candidates.entrySet()) {
      if (seen == nearest) {
        return Optional.empty();
      }
      boolean counts = each.getValue() != State.LATE && each.getValue() != State.SILENT;
      if (counts && networks.add(each.getKey().peer)) {
        if (each.getValue() == State.NAMED) {
          return Optional.of(each.getKey().peer);
        }
        seen++;
      }
    }
    return Optional.empty();
  }

  /** The nearest that have answered, at most so many. */
  public List<Peer> confirmed(int max) {
    SubnetCounter networks = new SubnetCounter(ofANetwork);
    return candidates.entrySet().stream()
        .filter(each -> each.getValue() == State.CONFIRMED)
        .map(each -> each.getKey().peer)
        .filter(networks::add)
        .limit(max)
        .toList();
  }
}
