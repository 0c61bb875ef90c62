package io.kringle.ring.membership;

import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Remembers the peers that a node reached recently and often, so that it can rejoin after losing
 * all its neighbours (leaves). Not thread-safe; other threads get a {@link #snapshot}.
 *
 * <p>A peer's heat is its number of contacts, which decays by half every {@value #HALF_LIFE}
 * contacts with any peer. A failure halves the heat. When the cache is full, the coldest peer is
 * evicted. Failures alone evict nothing, since after a long partition only the failed peers are
 * worth trying.
 *
 * <p>A peer expires after {@value #FORGOTTEN_AFTER} hours (two weeks) without contact. Only hours
 * in which the node reached some peer count, so an isolated or stopped node forgets nothing. A peer
 * that announces its permanent departure is removed immediately.
 *
 * <p>Invariants: at most {@link #CAPACITY} peers; ids and endpoints are unique; {@code byEndpoint}
 * holds exactly the ids in {@code entries}.
 */
public final class RememberedPeers {
  public static final int CAPACITY = 256;

  /** The hours without contact after which a peer expires. */
  public static final int FORGOTTEN_AFTER = 14 * 24;

  private static final int HALF_LIFE = 64;

  /** Ordered by last contact, latest last, which breaks ties in heat. */
  private final Map<Id, Entry> entries = new LinkedHashMap<>();

  private final Map<Endpoint, Id> byEndpoint = new LinkedHashMap<>();
  private long contacts;
  private long version;

  /** The hours counted since this cache was created. */
  private int hours;

  private long contactsAtTheHour;

  /**
   * A peer and its ranking.
   *
   * @param heat its decayed number of contacts; not negative
   * @param failures consecutive failures to reach it
   * @param hoursSilent hours since its last contact in which other peers were reached
   */
  public record Remembered(Peer peer, double heat, int failures, int hoursSilent) {
    public Remembered {
      if (!(heat >= 0) || Double.isInfinite(heat) || failures < 0 || hoursSilent < 0) {
        throw new IllegalArgumentException(
            "a saved peer has an invalid score (%s), failure count (%d) or hours of silence (%d)"
                .formatted(heat, failures, hoursSilent));
      }
    }
  }

  /**
   * A cached peer.
   *
   * @param heat as of contact number {@code at}
   * @param reachedIn the hour of the last contact; negative if that was before a restart
   * @param warmth a sort key that orders entries by heat at any contact number
   */
  private record Entry(
      Peer peer, double heat, long at, int failures, int reachedIn, double warmth) {
    Entry(Peer peer, double heat, long at, int failures, int reachedIn) {
      this(peer, heat, at, failures, reachedIn, log2(heat) + (double) at / HALF_LIFE);
    }

    private static double log2(double number) {
      return Math.log(number) / Math.log(2);
    }

    double heatAt(long contact) {
      return heat * Math.pow(0.5, (double) (contact - at) / HALF_LIFE);
    }
  }

  public RememberedPeers() {
    this(List.of());
  }

  /** Restores a {@link #snapshot}, truncated to the capacity. */
  public RememberedPeers(List<Remembered> snapshot) {
    List<Remembered> kept = new ArrayList<>();
    for (Remembered saved : snapshot) {
      Peer peer = saved.peer();
      boolean isNew = !entries.containsKey(peer.id()) && !byEndpoint.containsKey(peer.endpoint());
      if (isNew && kept.size() < CAPACITY) {
        kept.add(saved);
        put(new Entry(peer, saved.heat(), 0, saved.failures(), -saved.hoursSilent()));
      }
    }
    Collections.reverse(kept);
    kept.forEach(saved -> put(remove(saved.peer().id())));
  }

  private void put(Entry entry) {
    entries.put(entry.peer().id(), entry);
    byEndpoint.put(entry.peer().endpoint(), entry.peer().id());
  }

  private Entry remove(Id id) {
    Entry removed = entries.remove(id);
    if (removed == null) {
      throw new IllegalStateException(id.brief() + " is not remembered");
    }
    byEndpoint.remove(removed.peer().endpoint());
    return removed;
  }

  /** Records a contact with a live peer. */
  public void reached(Peer peer) {
    contacts++;
    version++;
    double heat = 0;
    if (entries.containsKey(peer.id())) {
      heat = remove(peer.id()).heatAt(contacts);
    }
    at(peer.endpoint()).ifPresent(displaced -> remove(displaced.peer().id()));
    if (entries.size() == CAPACITY) {
      remove(coldest());
    }
    put(new Entry(peer, heat + 1, contacts, 0, hours));
  }

  /** Records a contact with the peer at this endpoint, if one is remembered. */
  public void reachedAt(Endpoint endpoint) {
    at(endpoint).map(Entry::peer).ifPresent(this::reached);
  }

  /** Records a failure to reach the peer at this endpoint, if one is remembered. */
  public void failed(Endpoint endpoint) {
    at(endpoint)
        .ifPresent(known -> {
          version++;
          int failures =
              known.failures() == Integer.MAX_VALUE ? known.failures() : known.failures() + 1;
          double colder = known.heatAt(contacts) / 2;
          put(new Entry(known.peer(), colder, contacts, failures, known.reachedIn()));
        });
  }

  /** Removes a peer that has left permanently. */
  public void forget(Peer peer) {
    Entry known = entries.get(peer.id());
    if (known != null && known.peer().equals(peer)) {
      version++;
      remove(peer.id());
    }
  }

  /** Ages all peers by an hour, if any peer was reached in that hour. */
  public void anHourPassed() {
    if (contacts == contactsAtTheHour) {
      return;
    }
    contactsAtTheHour = contacts;
    hours++;
    version++;
    for (Entry entry : List.copyOf(entries.values())) {
      if (hours - entry.reachedIn() > FORGOTTEN_AFTER) {
        remove(entry.peer().id());
      }
    }
  }

  public Optional<Peer> find(Id id) {
    return Optional.ofNullable(entries.get(id)).map(Entry::peer);
  }

  /** Returns all remembered peers, most promising first. */
  public List<Remembered> snapshot() {
    List<Remembered> all = new ArrayList<>(entries.size());
    for (Entry entry : entries.values()) {
      all.add(
          new Remembered(
              entry.peer(), entry.heatAt(contacts), entry.failures(), hours - entry.reachedIn()));
    }
    Collections.reverse(all);
    all.sort(Comparator.comparingDouble(Remembered::heat).reversed());
    return List.copyOf(all);
  }

  /** Returns a modification count, which shows whether the snapshot must be saved again. */
  public long version() {
    return version;
  }

  public int size() {
    return entries.size();
  }

  private Optional<Entry> at(Endpoint endpoint) {
    return Optional.ofNullable(byEndpoint.get(endpoint)).map(entries::get);
  }

  /** Among equally cold peers, returns the least recently reached. */
  private Id coldest() {
    return Collections.min(entries.values(), Comparator.comparingDouble(Entry::warmth)).peer().id();
  }
}
