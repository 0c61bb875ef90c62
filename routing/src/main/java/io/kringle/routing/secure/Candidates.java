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
 * The peers discovered so far in the search for a key's owner, nearest to the key first. A peer
 * reported at two addresses counts twice, so that a false address cannot hide the true one.
 */
public final class Candidates {
  private static final Comparator<Peer> BY_NAME =
      Comparator.comparing(Peer::id, Comparator.reverseOrder())
          .thenComparing(peer -> peer.endpoint().toString())
          .thenComparingLong(Peer::incarnation);

  private final Id key;
  private final int maxPerSubnet;
  private final TreeMap<Candidate, State> candidates = new TreeMap<>();

  /** The number of candidates in state {@code ASKED}. */
  private int waiting;

  private record Candidate(Id distance, Peer peer) implements Comparable<Candidate> {
    /** At equal distance, the higher id owns the key. */
    @Override
    public int compareTo(Candidate other) {
      int order = distance.compareTo(other.distance);
      return order != 0 || peer.equals(other.peer) ? order : BY_NAME.compare(peer, other.peer);
    }
  }

  private enum State {
    /** Reported by another node. */
    NAMED,
    ASKED,
    /** The node timed out once and is being retried. */
    LATE,
    /** The node has responded, which proves its identity. */
    CONFIRMED,
    SILENT
  }

  /** {@code maxPerSubnet} keeps the nodes of one subnet from being the only ones queried. */
  public Candidates(Id key, int maxPerSubnet) {
    this.key = key;
    this.maxPerSubnet = maxPerSubnet;
  }

  private Candidate candidate(Peer peer) {
    return new Candidate(key.distanceTo(peer.id()), peer);
  }

  public void name(Peer peer) {
    candidates.putIfAbsent(candidate(peer), State.NAMED);
  }

  /** Removes a peer whose address is invalid; another node may report it again. */
  void drop(Peer peer) {
    candidates.remove(candidate(peer));
  }

  /** Marks a peer as queried; returns false if it already was. */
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

  /** Returns the number of outstanding queries that are not late. */
  public int waiting() {
    return waiting;
  }

  /** Whether a late peer may be the nearest of all. */
  public boolean isNearestLate() {
    return candidates.values().stream()
        .filter(state -> state == State.LATE || state == State.CONFIRMED)
        .findFirst()
        .filter(State.LATE::equals)
        .isPresent();
  }

  /** Returns the nearest unqueried peer among the {@code nearest} responsive ones. */
  public Optional<Peer> next(int nearest) {
    SubnetCounter networks = new SubnetCounter(maxPerSubnet);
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

  /** Returns up to {@code max} peers that have responded, nearest first. */
  public List<Peer> confirmed(int max) {
    SubnetCounter networks = new SubnetCounter(maxPerSubnet);
    return candidates.entrySet().stream()
        .filter(each -> each.getValue() == State.CONFIRMED)
        .map(each -> each.getKey().peer)
        .filter(networks::add)
        .limit(max)
        .toList();
  }
}
