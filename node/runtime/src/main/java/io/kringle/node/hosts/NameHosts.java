package io.kringle.node.hosts;

import io.kringle.common.Result;
import io.kringle.node.hosts.HostMessage.Found;
import io.kringle.node.hosts.HostMessage.Name;
import io.kringle.node.hosts.HostMessage.Search;
import io.kringle.node.spi.LayerContext;
import io.kringle.node.spi.hosts.Hosts;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.routing.AskOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The hosts to which this member can pass the requests for one name, and its search for more.
 *
 * <p>Invariant: after a time without hosts, none is chosen until those that the registry names have
 * arrived, or {@link #MAX_SETTLING} has passed. Otherwise the first would get all keys, and lose
 * most of them at once.
 */
final class NameHosts {
  /** The interval of searches while there are hosts. It keeps this member in the registry. */
  static final Duration SEARCH_INTERVAL = Duration.ofSeconds(10);

  private static final Duration RETRY_INTERVAL = Duration.ofMillis(500);
  private static final Duration MAX_SETTLING = Duration.ofMillis(500);
  private static final AskOptions SEARCH = new AskOptions(Duration.ofSeconds(1), MAX_SETTLING);

  /** A name with hosts is forgotten after this time without a request. */
  private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(10);

  /** Likewise without hosts. It outlasts the retries of timers and messages. */
  private static final Duration ABSENCE_TIMEOUT = Duration.ofSeconds(40);

  final Name name;

  private final LayerContext node;
  private final List<RemoteHost> hosts = new ArrayList<>();
  private final Set<Id> expected = new LinkedHashSet<>();
  private boolean isSettled;
  private boolean hasResponse;
  private boolean isAsking;
  private long usedAt;
  private long searchedAt;

  /** When the name last lost its hosts, or was first needed. */
  private long absentSince;

  /** When the first host arrived after that. */
  private long presentSince;

  NameHosts(LayerContext node, Name name) {
    this.node = node;
    this.name = name;
    usedAt = now();
    beginSearch();
  }

  static long digest(Stream<Peer> hosts) {
    return hosts.mapToLong(host -> host.id().middle() ^ host.incarnation()).sum();
  }

  private long now() {
    return node.world().now();
  }

  private boolean hasPassed(long since, Duration time) {
    return now() - since >= time.toNanos();
  }

  Optional<Hosts.Host> choose(Id key, List<Peer> excluded) {
    usedAt = now();
    isSettled |=
        !hosts.isEmpty()
            && ((hasResponse && expected.isEmpty()) || hasPassed(presentSince, MAX_SETTLING));
    RemoteHost best = null;
    long highest = 0;
    for (int i = 0; isSettled && i < hosts.size(); i++) {
      RemoteHost host = hosts.get(i);
      long weight = weight(key, host.peer().id());
      boolean isBetter =
          best == null || (host.isAvoided == best.isAvoided ? weight > highest : best.isAvoided);
      if (isBetter && !excluded.contains(host.peer())) {
        best = host;
        highest = weight;
      }
    }
    return Optional.ofNullable(best);
  }

  /** Mixes two ids with the finalizer of SplitMix64 (Steele, Lea, Flood 2014). */
  static long weight(Id key, Id host) {
    long mixed = (key.high() ^ key.middle()) + 0x9e3779b97f4a7c15L * (host.high() ^ host.middle());
    mixed = (mixed ^ (mixed >>> 30)) * 0xbf58476d1ce4e5b9L;
    mixed = (mixed ^ (mixed >>> 27)) * 0x94d049bb133111ebL;
    return mixed ^ (mixed >>> 31);
  }

  void add(RemoteHost host) {
    if (hosts.isEmpty()) {
      presentSince = now();
    }
    hosts.add(host);
    expected.remove(host.peer().id());
  }

  void remove(RemoteHost host) {
    if (hosts.remove(host) && hosts.isEmpty()) {
      beginSearch();
    }
  }

  private void beginSearch() {
    isSettled = false;
    hasResponse = false;
    absentSince = now();
    search();
  }

  void tick() {
    if (hasPassed(searchedAt, hosts.isEmpty() ? RETRY_INTERVAL : SEARCH_INTERVAL)) {
      search();
    }
  }

  private void search() {
    if (isAsking) {
      return;
    }
    isAsking = true;
    searchedAt = now();
    Search request = new Search(name, digest(hosts.stream().map(RemoteHost::peer)));
    node.routing().ask(name.position(), request, SEARCH, this::found);
  }

  private void found(Result<Message> result) {
    isAsking = false;
    if (!isSettled
        && result instanceof Result.Ok<Message> ok
        && ok.value() instanceof Found found) {
      hasResponse = true;
      expected.clear();
      expected.addAll(found.hosts());
      hosts.forEach(host -> expected.remove(host.peer().id()));
    }
  }

  boolean isSearching() {
    return !isSettled && (!hosts.isEmpty() || !hasPassed(absentSince, SEARCH.timeout()));
  }

  /** Whether requests have been waiting for a host, and not just for the search. */
  boolean isMissed() {
    return hosts.isEmpty() && usedAt - absentSince >= 0 && !isSearching();
  }

  boolean isUnused() {
    return hasPassed(usedAt, hosts.isEmpty() ? ABSENCE_TIMEOUT : IDLE_TIMEOUT);
  }

  List<RemoteHost> hosts() {
    return List.copyOf(hosts);
  }
}
