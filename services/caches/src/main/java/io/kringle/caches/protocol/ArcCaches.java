package io.kringle.caches.protocol;

import io.kringle.caches.CachesConfig;
import io.kringle.caches.messages.CacheItem.Usage;
import io.kringle.caches.messages.CacheKey;
import io.kringle.caches.messages.CacheMessage;
import io.kringle.caches.messages.CacheMessage.Capacity;
import io.kringle.caches.messages.CacheMessage.Outcome;
import io.kringle.caches.messages.CacheMessage.Retention;
import io.kringle.caches.messages.CacheMessage.Totals;
import io.kringle.common.Alarm;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.FairShare;
import io.kringle.common.Invariant;
import io.kringle.common.Result;
import io.kringle.replication.ItemLoader;
import io.kringle.replication.service.ReplicatedService;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * Evicts cache entries so that the caches in one key range (arc) stay within their limits. The
 * shards of the arc pool their shares, so that a value may be larger than the share of one shard.
 * An instance ends when any of its shards does.
 *
 * <p>Invariant: a write never takes the arc or a cache above its limit, or further above a limit
 * that has fallen. Its evictions precede it in the log, so this holds at every replica.
 */
final class ArcCaches {

  private static final Duration IDLE_INTERVAL = Duration.ofSeconds(10);
  private static final Duration SHORT_INTERVAL = Duration.ofSeconds(1);
  private static final Duration SHRINK_INTERVAL = Duration.ofMillis(20);

  /** Bounds the work of one step while the arc shrinks. */
  private static final long SHRINK_BYTES = 512 * 1024;

  /** A write evicts this fraction of the limit more than it needs, so that others need not. */
  private static final int SLACK_DIVISOR = 256;

  private static final long MAX_SLACK_BYTES = 256 * 1024;

  /** In a full arc, a token keeps this multiple of what all other tokens keep. */
  private static final int HELD_PER_OTHERS = 3;

  final List<Shard> shards;
  private final CacheServer server;
  private final Map<String, Account> accounts = new TreeMap<>();

  /** The caches that have entries, by the token that has written the first. */
  final FairShare names = FairShare.ofStored(CacheMessage.MAX_CACHES, Long.MAX_VALUE);

  /** The sizes of the caches, by the same tokens. */
  private final FairShare sizes = FairShare.ofStored(Long.MAX_VALUE, CachesConfig.MAX_BYTES);

  private final ClockHand hand = new ClockHand(this, CacheLayout.ENTRIES);
  private final Alarm nextCheck;
  private final ItemLoader loader;
  private long bytes;
  private long budget;

  /** The budget, or less while space is short. */
  private long limit;

  private long uncommittedBytes;
  private boolean isFull;

  /** Whether a member lacks space. It is then asked until it has freed some. */
  private boolean isShort;

  private OptionalLong measuredAt = OptionalLong.empty();
  private boolean hasEnded;

  /** One cache in this arc. */
  private final class Account {
    final ClockHand ownHand;
    String token = FairShare.ANONYMOUS;
    long entries;
    long size;
    long maxBytes;
    long hits;
    long misses;
    long evictions;

    Account(String cache) {
      ownHand = new ClockHand(ArcCaches.this, CacheLayout.entriesOf(cache));
    }

    long excess() {
      return size - shareOf(maxBytes);
    }
  }

  private record Eviction(ClockHand hand, long bytes) {}

  ArcCaches(CacheServer server, List<Shard> shards) {
    this.server = server;
    this.shards = shards;
    nextCheck = new Alarm(server.host.world(), this::check);
    loader = server.host.newLoader();
    nextCheck.within(Duration.ZERO);
  }

  private long shareOf(long maxBytes) {
    return maxBytes == 0 ? CachesConfig.MAX_BYTES : maxBytes * shards.size() / CacheKey.SHARDS;
  }

  /** Notes that the totals of a cache in one shard have changed. */
  void account(String cache, Usage before, Usage after) {
    Account account = accounts.computeIfAbsent(cache, Account::new);
    boolean wasEmpty = account.entries == 0;
    account.entries += after.entries() - before.entries();
    if (wasEmpty && account.entries > 0) {
      account.token = after.token();
      names.add(account.token, 1, 0);
    } else if (!wasEmpty && account.entries == 0) {
      names.add(account.token, -1, 0);
    }
    account.size += after.bytes() - before.bytes();
    sizes.add(account.token, 0, after.bytes() - before.bytes());
    if (after.maxBytes() != before.maxBytes()) {
      account.maxBytes = after.maxBytes();
    }
    if (account.entries == 0) {
      account.maxBytes = 0;
    }
    bytes += charge(cache, after) - charge(cache, before);
    nextCheck.within(IDLE_INTERVAL);
  }

  /** Returns the token that is charged for the name of a cache; empty if it has no entries. */
  Optional<String> ownerOf(String cache) {
    return Optional.ofNullable(accounts.get(cache))
        .filter(account -> account.entries > 0)
        .map(account -> account.token);
  }

  private static long charge(String cache, Usage usage) {
    return usage.entries() == 0 ? 0 : usage.bytes() + CacheLayout.usageBytes(cache);
  }

  /** Returns the maximum size of a cache, after a write that has this maximum or 0. */
  long maxBytes(String cache, long requested) {
    Account account = accounts.get(cache);
    if (account != null && requested > 0) {
      account.maxBytes = requested;
    }
    return account == null ? requested : account.maxBytes;
  }

  /** Evicts entries until one of this size fits. Returns the outcome that its write will have. */
  Result<Outcome> makeRoom(String cache, String token, long maxBytes, long size) {
    if (uncommittedBytes >= server.maxUncommittedBytes()) {
      return Result.failed(ReplicatedService.BUSY);
    }
    measureIfDue();
    long charged = size + CacheLayout.usageBytes(cache);
    long share = shareOf(maxBytes);
    if (ownerOf(cache).isEmpty() && !names.admits(token)) {
      return Result.ok(Outcome.TOO_MANY_CACHES);
    } else if (size > share) {
      return Result.ok(Outcome.ABOVE_MAXIMUM);
    } else if (charged > budget) {
      return Result.ok(Outcome.ABOVE_BUDGET);
    } else if (charged > limit || isFull || server.capacities.total().isFull()) {
      return Result.ok(Outcome.NO_SPACE);
    }
    Account account = open(cache);
    if (account.excess() > 0) {
      nextCheck.within(SHRINK_INTERVAL);
    }
    return account
        .ownHand
        .evict(toEvict(account.size, size, share))
        .or(() -> evict(toEvict(bytes, charged, limit)))
        .map(Result::<Outcome>failed)
        .orElseGet(() -> Result.ok(Outcome.STORED));
  }

  /** Makes the dry run of the evictions for a write. */
  void prefetchRoom(CacheKey key, Bytes value, Retention retention) {
    long size = CacheLayout.entryBytes(CacheLayout.itemOf(key), value);
    Account account = accounts.get(key.cache());
    if (account != null) {
      long maxBytes = retention.maxBytes() > 0 ? retention.maxBytes() : account.maxBytes;
      account.ownHand.prefetch(toEvict(account.size, size, shareOf(maxBytes)));
    }
    plan(toEvict(bytes, size + CacheLayout.usageBytes(key.cache()), limit))
        .forEach(step -> step.hand().prefetch(step.bytes()));
  }

  private Optional<Failure> evict(long needed) {
    for (Eviction step : plan(needed)) {
      Optional<Failure> rejection = step.hand().evict(step.bytes());
      if (rejection.isPresent()) {
        return rejection;
      }
    }
    return Optional.empty();
  }

  /** Takes first from a token beyond its share, largest cache first, and then from all caches. */
  private List<Eviction> plan(long needed) {
    if (needed == 0) {
      return new ArrayList<>();
    }
    List<Eviction> steps = new ArrayList<>();
    long missing = needed;
    for (Account account : cachesBeyondShare()) {
      long taken = Math.min(missing, account.size);
      if (taken > 0) {
        steps.add(new Eviction(account.ownHand, taken));
        missing -= taken;
      }
    }
    if (missing > 0) {
      steps.add(new Eviction(hand, missing));
    }
    return steps;
  }

  /**
   * Returns the caches of a token that has over three quarters of the entries' bytes, but not all.
   */
  private List<Account> cachesBeyondShare() {
    String token = sizes.largest().map(FairShare.Largest::user).orElse(FairShare.ANONYMOUS);
    long held = sizes.bytes(token);
    long others = sizes.bytes() - held;
    if (others == 0 || held / HELD_PER_OTHERS <= others) {
      return List.of();
    }
    return accounts.values().stream()
        .filter(account -> account.token.equals(token))
        .sorted(Comparator.comparingLong(account -> -account.size))
        .toList();
  }

  private static long toEvict(long used, long added, long max) {
    long excess = Math.min(added, used + added - max);
    return excess <= 0 ? 0 : excess + Math.min(MAX_SLACK_BYTES, max / SLACK_DIVISOR);
  }

  /** Counts a value that a shard has just proposed, until it is committed. */
  void proposed(Shard shard, long size) {
    uncommittedBytes += size;
    shard.context.items().whenCommitted(() -> uncommittedBytes -= size);
  }

  /** Returns the account of a cache. At the limit, a new one replaces those without entries. */
  private Account open(String cache) {
    if (accounts.size() >= CacheMessage.MAX_CACHES && !accounts.containsKey(cache)) {
      accounts.values().removeIf(account -> account.entries == 0);
    }
    return accounts.computeIfAbsent(cache, Account::new);
  }

  private void measureIfDue() {
    long now = server.host.world().now();
    if (measuredAt.isEmpty() || now - measuredAt.getAsLong() >= Capacities.INTERVAL.toNanos()) {
      measure();
    }
  }

  /** Derives the limit from the latest reports of the members. */
  void measure() {
    measuredAt = OptionalLong.of(server.host.world().now());
    Capacity each = server.capacities.smallest(shards.get(0).context.id());
    long growth = each.growthBytes() * shards.size();
    budget = each.budgetBytes() * shards.size();
    limit = Math.max(0, Math.min(budget, bytes + growth));
    isFull = each.isFull();
    isShort = isFull || growth <= 0;
    if (bytes > limit) {
      nextCheck.within(SHRINK_INTERVAL);
    } else if (isShort) {
      nextCheck.within(SHORT_INTERVAL);
    }
  }

  /** Shrinks the arc and its caches to limits that have fallen. */
  private void check() {
    if (hasEnded || (bytes == 0 && !isShort)) {
      return;
    }
    measureIfDue();
    Optional<Account> oversized =
        accounts.values().stream().filter(account -> account.excess() > 0).findFirst();
    if (oversized.isPresent()) {
      shrink(oversized.get().ownHand, Math.min(SHRINK_BYTES, oversized.get().excess()));
    } else if (bytes > limit) {
      shrink(hand, Math.min(SHRINK_BYTES, bytes - limit));
    } else {
      nextCheck.within(IDLE_INTERVAL);
    }
  }

  private void shrink(ClockHand evictor, long excess) {
    if (loader.isLoaded(() -> evictor.prefetch(excess), this::check)) {
      long before = bytes;
      evictor.evict(excess);
      nextCheck.within(bytes < before ? SHRINK_INTERVAL : Capacities.INTERVAL);
    }
  }

  void countRead(String cache, boolean isHit) {
    if (isHit) {
      server.hits++;
      open(cache).hits++;
    } else {
      server.misses++;
      open(cache).misses++;
    }
  }

  void countEviction(String cache) {
    server.evictions++;
    open(cache).evictions++;
  }

  List<Totals> totals(String prefix) {
    return accounts.entrySet().stream()
        .filter(each -> each.getKey().startsWith(prefix))
        .limit(CacheMessage.MAX_CACHES)
        .map(each -> totals(each.getKey(), each.getValue()))
        .toList();
  }

  /** The totals of a forged backup may add up to more than any cache can have. */
  private static Totals totals(String cache, Account account) {
    long max = CachesConfig.MAX_BYTES;
    Usage usage =
        new Usage(Math.min(max, account.entries), Math.min(max, account.size), account.maxBytes);
    return new Totals(cache, usage, account.hits, account.misses, account.evictions);
  }

  boolean hasEntries() {
    return bytes > 0;
  }

  boolean hasEnded() {
    return hasEnded;
  }

  void end() {
    hasEnded = true;
  }

  void checkInvariants() {
    long sum = 0;
    for (Account account : accounts.values()) {
      Invariant.holds(
          account.entries >= 0 && (account.entries == 0) == (account.size == 0),
          "a cache has a size exactly if it has entries");
      sum += account.size;
    }
    Invariant.holds(sum <= bytes && (sum == 0) == (bytes == 0), "an arc counts all its caches");
  }
}
