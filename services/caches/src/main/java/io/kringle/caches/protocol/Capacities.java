package io.kringle.caches.protocol;

import io.kringle.caches.CachesConfig;
import io.kringle.caches.messages.CacheMessage.Capacity;
import io.kringle.caches.messages.CacheMessage.CapacityRequest;
import io.kringle.common.BoundedMap;
import io.kringle.replication.LocalStorage.Placement;
import io.kringle.replication.StorageSpace;
import io.kringle.replication.service.ServiceHost;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.Optional;

/**
 * Finds out how much space the replicas of a key range (arc) have for cache entries. Each member
 * divides its budget evenly among the shards that it stores, whoever leads them, and a leader keeps
 * to the smallest share. So the sum at a member is within its budget, without any agreement among
 * leaders.
 *
 * <p>Caches also yield to other data. They shrink when a member passes a first threshold of space,
 * and take no values beyond a second one. Both lie before the limit at which writes are rejected.
 */
final class Capacities {

  /** The minimum time between two requests to a member. */
  static final Duration INTERVAL = Duration.ofMillis(250);

  /** After this time without a report, a member is assumed to be like this one. */
  private static final long MAX_AGE_NANOS = Duration.ofSeconds(15).toNanos();

  private static final long DISK_BUDGET = 1L << 30;
  private static final int MEMORY_BUDGET_DIVISOR = 4;

  /** The second threshold in memory, as a share of the limit. Health warns before it. */
  private static final double MEMORY_FULL = 0.9;

  /** The second threshold on a disk, as a multiple of the reserve. */
  private static final double DISK_FULL = 1.5;

  /** Caches take only this part of the space at a time, as logs and other nodes may need it too. */
  private static final int GROWTH_DIVISOR = 4;

  private static final int MAX_MEMBERS = 1_024;

  private final ServiceHost host;
  private final CachesConfig config;
  private final BoundedMap<Id, Member> members = BoundedMap.lru(MAX_MEMBERS);

  private long storedBytes;

  private static final class Member {
    Optional<Capacity> capacity = Optional.empty();
    long reportedAt;
    long askedAt;
  }

  Capacities(ServiceHost host, CachesConfig config) {
    this.host = host;
    this.config = config;
  }

  /** Returns the capacity of this node as a whole. */
  Capacity total() {
    return of(config, host.storage().space(), storedBytes, 1);
  }

  /** Returns the capacity of this node for each of its shards, and frees space if necessary. */
  Capacity own() {
    long shards = 0;
    for (Placement placement : host.placements()) {
      shards += CacheLayout.SHARDS.in(placement.arc()).count();
    }
    storedBytes = host.storage().storedBytes();
    Capacity capacity = of(config, host.storage().space(), storedBytes, Math.max(1, shards));
    if (capacity.growthBytes() <= 0) {
      host.storage().reclaimSpace();
    }
    return capacity;
  }

  static Capacity of(CachesConfig config, StorageSpace space, long storedBytes, long shards) {
    long automatic =
        space instanceof StorageSpace.Memory memory
            ? memory.limitBytes() / MEMORY_BUDGET_DIVISOR
            : DISK_BUDGET;
    long budget = config.budgetBytes() > 0 ? config.budgetBytes() : automatic;
    long free = space.spareBytes(storedBytes);
    long growth =
        free > 0
            ? Math.min(CachesConfig.MAX_BYTES, free / GROWTH_DIVISOR)
            : Math.max(-CachesConfig.MAX_BYTES, free);
    boolean isFull = space.bytesBefore(storedBytes, MEMORY_FULL, DISK_FULL) <= 0;
    return new Capacity(budget / shards, growth / shards, isFull);
  }

  /** Returns the smallest known capacity of the members that store a shard, and asks them again. */
  Capacity smallest(Id shard) {
    return host.placements().stream()
        .filter(placement -> placement.arc().contains(shard))
        .flatMap(placement -> placement.members().stream())
        .filter(peer -> !peer.id().equals(host.ring().self().id()))
        .flatMap(peer -> ask(peer).stream())
        .reduce(own(), Capacity::min);
  }

  private Optional<Capacity> ask(Peer peer) {
    long now = host.world().now();
    boolean isNew = !members.containsKey(peer.id());
    Member member = members.computeIfAbsent(peer.id(), id -> new Member());
    if (isNew || now - member.askedAt >= INTERVAL.toNanos()) {
      member.askedAt = now;
      host.world().send(host.ring().find(peer.id()).orElse(peer), new CapacityRequest());
    }
    return member.capacity.filter(known -> now - member.reportedAt < MAX_AGE_NANOS);
  }

  /** Notes the report of a member that was asked, and returns whether it is news. */
  boolean onReport(Peer from, Capacity capacity) {
    Member member = members.get(from.id());
    if (member == null) {
      return false;
    }
    boolean isNews = !member.capacity.equals(Optional.of(capacity));
    member.capacity = Optional.of(capacity);
    member.reportedAt = host.world().now();
    return isNews;
  }
}
