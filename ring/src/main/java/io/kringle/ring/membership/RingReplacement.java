package io.kringle.ring.membership;

import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Decides whether a client node has lost its ring because a new ring runs at the same addresses.
 * That is so when an address has passed to another ring during the outage, and each of the last
 * known members has since failed to respond. A seed that was in another ring all along proves
 * nothing, unless all seeds are, and the outage lasts.
 *
 * <p>A client that needs an entry address, or has reached no member since its start, may never have
 * found its ring at the advertised addresses. It therefore also requires another ring at a seed.
 *
 * <p>Invariant: each set holds only seeds, remembered peers and last known members.
 */
final class RingReplacement {
  static final Duration LONG_OUTAGE = Duration.ofMinutes(2);

  private static final int MAX_REMEMBERED = 16;

  private final World world;
  private final Seeds seeds;
  private final List<Endpoint> members;
  private final long begun;

  /** The addresses at which no other ring was, at some time in this outage or just before. */
  private final Set<Endpoint> notForeign;

  private final Set<Endpoint> foreign = new LinkedHashSet<>();

  /** The members that have not failed since the suspicion arose. */
  private final Set<Endpoint> awaited;

  /** The same for the members that the client reaches through an entry address. */
  private final Map<Id, Peer> awaitedAtEntries = new LinkedHashMap<>();

  private final boolean needsSeed;
  private boolean isSuspected;

  RingReplacement(World world, Seeds seeds, List<Peer> reported, RememberedPeers remembered) {
    this.world = world;
    this.seeds = seeds;
    List<Peer> known =
        (reported.isEmpty() ? lastAlive(remembered) : reported.stream())
            .filter(member -> member.endpoint().isDialable())
            .toList();
    members =
        known.stream()
            .filter(member -> entryAddress(member).isEmpty())
            .map(Peer::endpoint)
            .toList();
    begun = world.now();
    notForeign = new LinkedHashSet<>(members);
    awaited = new LinkedHashSet<>(members);
    for (Peer member : known) {
      entryAddress(member)
          .ifPresent(entry -> {
            notForeign.add(entry);
            awaitedAtEntries.put(member.id(), member);
          });
    }
    needsSeed =
        !seeds.configured().isEmpty() && (reported.isEmpty() || !awaitedAtEntries.isEmpty());
  }

  private Optional<Endpoint> entryAddress(Peer member) {
    return world.links().entryAddress(member.id());
  }

  /** Notes a lost connection or a failed dial. */
  void failed(Peer member) {
    if (isSuspected) {
      awaitedAtEntries.remove(member.id());
    }
  }

  /** Returns the peers of an earlier run, without those that were known to be dead. */
  private static Stream<Peer> lastAlive(RememberedPeers remembered) {
    List<RememberedPeers.Remembered> all = remembered.snapshot();
    boolean isAnyAlive = all.stream().anyMatch(each -> each.failures() == 0);
    return all.stream()
        .filter(each -> each.failures() == 0 || !isAnyAlive)
        .limit(MAX_REMEMBERED)
        .map(RememberedPeers.Remembered::peer);
  }

  /** Notes an address at which no node has responded. */
  void silent(Endpoint address) {
    if (!foreign.contains(address)) {
      notForeign.add(address);
    }
    if (isSuspected) {
      awaited.remove(address);
    }
  }

  /** Notes a node of another ring. The first suspicion makes the client ask all members again. */
  void foreign(Endpoint address) {
    foreign.add(address);
    boolean isLong = world.now() - begun >= LONG_OUTAGE.toNanos();
    List<Endpoint> all = seeds.addresses();
    boolean isEvidence =
        (foreign.stream().anyMatch(notForeign::contains)
                && (!needsSeed || foreign.stream().anyMatch(seeds::contains)))
            || (isLong && !all.isEmpty() && foreign.containsAll(all));
    if (isEvidence && !isSuspected) {
      isSuspected = true;
      members.stream()
          .filter(member -> !member.equals(address))
          .forEach(member -> world.contact(member, new RingMessage.LeavesRequest(0)));
      awaitedAtEntries
          .values()
          .forEach(member -> world.send(member, new RingMessage.LeavesRequest(0)));
    }
    if (isSuspected) {
      awaited.remove(address);
    }
  }

  boolean isCertain() {
    return isSuspected && awaited.isEmpty() && awaitedAtEntries.isEmpty();
  }

  /** Returns the addresses at which another ring has responded. */
  List<Endpoint> foreign() {
    return List.copyOf(foreign);
  }
}
