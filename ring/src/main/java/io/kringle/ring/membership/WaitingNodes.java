package io.kringle.ring.membership;

import io.kringle.common.BoundedMap;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Peer;
import io.kringle.ring.membership.RingMessage.AwaitingQuorum;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Tracks the nodes that wait to create a new ring together, and where more of them may be. Each
 * node tells the others what its seeds stand for, so that partial answers of a name service add up.
 *
 * <p>A node reports only what it knows at first hand, and this class keeps only the latest report
 * of each node. So a stale address is forgotten once the name service has dropped it.
 *
 * <p>Invariant: each map and each list has at most {@link RingMessage#MAX_PEERS} entries.
 */
final class WaitingNodes {
  /** The maximum age of a response that counts; longer than any round of requests. */
  static final Duration MAX_AGE = Duration.ofSeconds(10);

  private static final int MAX = RingMessage.MAX_PEERS;

  private final MembershipContext node;
  private final Seeds seeds;

  /** By advertised address. */
  private final Map<Endpoint, Waiting> waiting = new BoundedMap<>(MAX);

  /** The nodes that have sent a request, with its time. They may be in no answer yet. */
  private final Map<Endpoint, Long> callers = new BoundedMap<>(MAX);

  private record Waiting(Peer peer, List<Endpoint> own, List<Endpoint> known, long heardAt) {
    boolean isSeed() {
      return !own.isEmpty();
    }
  }

  WaitingNodes(MembershipContext node) {
    this.node = node;
    seeds = node.contacts.seeds;
  }

  /** In a public ring, any node could claim to be a seed, or name addresses to dial. */
  private boolean trustsOthers() {
    return !node.leaves().isLimited();
  }

  /** Returns whether this is the first sign of the caller in {@link #MAX_AGE}. */
  boolean calledBy(Peer caller) {
    return trustsOthers()
        && callers.put(caller.endpoint(), node.world.now()) == null
        && !waiting.containsKey(caller.endpoint());
  }

  void heard(Peer peer, AwaitingQuorum report) {
    if (trustsOthers() || seeds.contains(peer.endpoint())) {
      List<Endpoint> known = trustsOthers() ? report.known() : List.of();
      waiting.values().removeIf(other -> other.peer().id().equals(peer.id()));
      waiting.put(peer.endpoint(), new Waiting(peer, report.own(), known, node.world.now()));
    }
  }

  void expire() {
    long now = node.world.now();
    waiting.values().removeIf(other -> now - other.heardAt() > MAX_AGE.toNanos());
    callers.values().removeIf(at -> now - at > MAX_AGE.toNanos());
  }

  /** Returns the other waiting nodes that have found themselves among the seeds. */
  List<Peer> voters() {
    return waiting.values().stream().filter(Waiting::isSeed).map(Waiting::peer).toList();
  }

  /** Whether a seed is a name that no waiting node advertises, and may stand for many nodes. */
  boolean hasSharedName() {
    return !waiting.keySet().containsAll(seeds.names());
  }

  /** Returns the addresses of seeds and voters that this node knows at first hand. */
  List<Endpoint> known() {
    return bounded(
        Stream.concat(
            seeds.addresses(waiting::containsKey).stream(), voters().stream().map(Peer::endpoint)));
  }

  /** Returns the addresses that this node or another waiting node knows. */
  List<Endpoint> listed() {
    return bounded(
        Stream.concat(
            known().stream(), waiting.values().stream().flatMap(other -> other.known().stream())));
  }

  /** Returns the listed addresses that are this node's; empty if it is not known to be a seed. */
  List<Endpoint> own() {
    return listed().stream().filter(node.contacts::isSelf).toList();
  }

  /** Returns the listed addresses at which no voter is known. */
  List<Endpoint> silent() {
    Set<Endpoint> responding = new LinkedHashSet<>();
    for (Waiting other : waiting.values()) {
      if (other.isSeed()) {
        responding.add(other.peer().endpoint());
        responding.addAll(other.own());
      }
    }
    return node.contacts.others(listed().stream().filter(each -> !responding.contains(each)));
  }

  /**
   * Estimates the number of nodes at the silent addresses. A node may have an IPv4 and an IPv6
   * address, and listen on only one, so each family counts by itself, and only if it is in use.
   */
  long silentNodes() {
    List<Endpoint> silent = silent();
    Set<Endpoint> responding = new LinkedHashSet<>(listed());
    silent.forEach(responding::remove);
    Map<Boolean, Long> byFamily =
        silent.stream()
            .collect(
                Collectors.groupingBy(
                    WaitingNodes::isIpv6, LinkedHashMap::new, Collectors.counting()));
    return responding.stream()
        .mapToLong(each -> byFamily.getOrDefault(isIpv6(each), 0L))
        .max()
        .orElse(0);
  }

  private static boolean isIpv6(Endpoint address) {
    return address.host().indexOf(':') >= 0;
  }

  List<Endpoint> contactPoints() {
    Stream<Endpoint> all =
        Stream.of(listed(), waiting.keySet(), callers.keySet()).flatMap(each -> each.stream());
    return node.contacts.others(bounded(all.filter(Endpoint::isDialable)).stream());
  }

  private static List<Endpoint> bounded(Stream<Endpoint> endpoints) {
    return endpoints.distinct().limit(MAX).toList();
  }
}
