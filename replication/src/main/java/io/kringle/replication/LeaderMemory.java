package io.kringle.replication;

import io.kringle.common.Failure;
import io.kringle.common.FairShare;
import io.kringle.common.HeapShares;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the heap that a node uses for in-memory state as the leader of queues, topics and so on.
 * Sizes are estimates. Call it within steps of the node.
 *
 * <ul>
 *   <li><em>Required</em> bytes serve work in progress. At the {@link #limitBytes limit}, new data
 *       is rejected. Small states continue up to 5/4 of the limit, so that a flood in some
 *       collections does not stop the others at once.
 *   <li>Required bytes are charged to tokens, each of which gets a {@link FairShare}.
 *   <li><em>Cached</em> bytes can be read again. They may fill the rest of the limit, or half of
 *       the limit if that is more, and are dropped least recently used first.
 *   <li>A leader cannot reject what it inherits. Above 3/2 of the limit, it unloads states, which
 *       then take turns in memory.
 * </ul>
 */
public final class LeaderMemory {
  private static final long SMALL_BYTES = 32 * 1024;
  private static final String REMEDY =
      "finish or delete what is no longer needed, such as queues, schedules, sagas or blobs, raise"
          + " the heap (-Xmx), or add nodes";

  /** Timers change states too, so all are measured again after this time. */
  private static final long MEASURE_NANOS = Duration.ofSeconds(1).toNanos();

  private final World world;
  private final long limit;

  /** Least recently used first. Invariant: the two totals are the sums over these accounts. */
  private final Set<Account> accounts = new LinkedHashSet<>();

  /** The required bytes, by token. */
  private final FairShare required;

  private long cached;

  /** The account in use, whose state may have changed since it was measured. */
  private @Nullable Account current;

  private long measuredAt;
  private boolean isTrimScheduled;
  private int unloaded;

  /**
   * State in the memory of a leader. Its sizes must be cheap to compute. The defaults suit a cache.
   */
  public interface MemoryUser {
    /** Returns the bytes that work in progress needs. */
    default long requiredBytes() {
      return 0;
    }

    /** Returns the bytes that {@link #dropCached} frees. */
    long cachedBytes();

    /** Frees the cached bytes. Called in a step of its own, unless no bytes are required. */
    void dropCached();

    /** Returns whether the state can be rebuilt later from what is stored now. */
    default boolean canUnload() {
      return false;
    }

    /** Drops the state and closes its account. Called in a step of its own. */
    default void unload() {}
  }

  /** Creates a budget of a tenth of the node's heap. */
  public LeaderMemory(World world) {
    this.world = world;
    this.limit = HeapShares.LEADER_MEMORY.of(world.maxHeapBytes());
    required = FairShare.ofStored(Long.MAX_VALUE, limit);
  }

  /** Estimates the heap of a string. */
  public static long bytesOf(String text) {
    return 48 + 2L * text.length();
  }

  /** Starts to account for a state, which is measured when it is first touched. */
  public Account open(MemoryUser holder) {
    refresh();
    if (cached > cacheLimit()) {
      // One step may load many states, so this cannot wait.
      dropCached(account -> account.requiredBytes == 0 && !(account.holder instanceof Cache));
    }
    Account account = new Account(holder);
    accounts.add(account);
    return account;
  }

  /** Starts to account for a cache. {@code shrink} frees some of it, in a step of its own. */
  public Account openCache(LongSupplier bytes, Runnable shrink) {
    Account account = new Account(new Cache(bytes, shrink));
    accounts.add(account);
    return account;
  }

  private record Cache(LongSupplier bytes, Runnable shrink) implements MemoryUser {
    @Override
    public long cachedBytes() {
      return bytes.getAsLong();
    }

    @Override
    public void dropCached() {
      shrink.run();
    }
  }

  /** The share of one state in the budget. */
  public final class Account {
    private final MemoryUser holder;
    private long requiredBytes;
    private long cachedBytes;
    private String owner = FairShare.ANONYMOUS;

    private Account(MemoryUser holder) {
      this.holder = holder;
    }

    /** Notes that the state is in use, and may change in this step. */
    public void touch() {
      if (accounts.remove(this)) {
        accounts.add(this);
        Account previous = current;
        current = this;
        if (previous != null && previous != this) {
          previous.measure();
        }
        refresh();
      }
    }

    /** Charges all required bytes of the state to a token from now on. */
    public void chargeTo(String token) {
      if (!token.equals(owner)) {
        required.add(owner, 0, -requiredBytes);
        required.add(token, 0, requiredBytes);
        owner = token;
      }
    }

    /** Returns why the state must not take new data of a token now; empty if it may. */
    public Optional<Failure> refusal(String token) {
      touch();
      boolean isSmall = requiredBytes > 0 && requiredBytes <= SMALL_BYTES;
      return required.countedBytes() < (isSmall ? limit + limit / 4 : limit)
          ? shareRefusal(token)
          : Optional.of(
              Failure.of(
                  Failure.Kind.OVERLOADED, "new data is rejected, because the leader " + usage()));
    }

    /** Releases the bytes of a state that is dropped. */
    public void close() {
      if (accounts.remove(this)) {
        set(0, 0);
      }
      if (current == this) {
        current = null;
      }
    }

    private void measure() {
      long nowRequired = holder.requiredBytes();
      long nowCached = holder.cachedBytes();
      // A state that fails while it is measured closes its account.
      if (accounts.contains(this)) {
        set(nowRequired, nowCached);
      }
    }

    private void set(long nowRequired, long nowCached) {
      if (nowRequired != requiredBytes) {
        required.add(owner, 0, nowRequired - requiredBytes);
      }
      cached += nowCached - cachedBytes;
      requiredBytes = nowRequired;
      cachedBytes = nowCached;
    }
  }

  /** Moves required bytes that no token was charged for to a token; if negative, back. */
  public void transfer(String token, long bytes) {
    required.add(FairShare.ANONYMOUS, 0, -bytes);
    required.add(token, 0, bytes);
  }

  /** Returns a rejection if a token has had its share. It names no other token. */
  public Optional<Failure> shareRefusal(String token) {
    long held = required.bytes(token);
    if (held <= SMALL_BYTES || required.admits(token)) {
      return Optional.empty();
    }
    String reason =
        "new data is rejected, because the token %s has had its share, %d %% of the leader memory"
            + " of a node: %s";
    return Optional.of(
        Failure.of(Failure.Kind.OVERLOADED, reason.formatted(token, 100 * held / limit, REMEDY)));
  }

  private void refresh() {
    if (world.now() - measuredAt >= MEASURE_NANOS) {
      measureAll();
    } else if (current != null) {
      current.measure();
    }
    if (!isTrimScheduled && (cached > cacheLimit() || required.bytes() > unloadLimit())) {
      isTrimScheduled = true;
      world.after(Duration.ZERO, this::trim);
    }
  }

  private void measureAll() {
    measuredAt = world.now();
    List.copyOf(accounts).forEach(Account::measure);
  }

  private long cacheLimit() {
    return Math.max(limit / 2, limit - required.bytes());
  }

  private long unloadLimit() {
    return limit + limit / 2;
  }

  private void trim() {
    isTrimScheduled = false;
    measureAll();
    if (required.bytes() > unloadLimit()) {
      unloadOldest();
    }
    if (cached > cacheLimit()) {
      dropCached(account -> true);
    }
  }

  /** Frees more than necessary, so that the next requests need no trimming. */
  private void dropCached(Predicate<Account> mayDrop) {
    for (Account account : List.copyOf(accounts)) {
      if (cached <= cacheLimit() - limit / 8) {
        return;
      }
      account.measure();
      if (account.cachedBytes > 0 && mayDrop.test(account)) {
        account.holder.dropCached();
        account.measure();
      }
    }
  }

  /** Leaves some room to the states that take turns, however large the others are. */
  private void unloadOldest() {
    List<Account> candidates =
        accounts.stream()
            .filter(each -> each.requiredBytes > 0 && each.holder.canUnload())
            .toList();
    long remaining = candidates.stream().mapToLong(each -> each.requiredBytes).sum();
    for (Account account : candidates) {
      remaining -= account.requiredBytes;
      if (required.bytes() <= unloadLimit() - limit / 8 || remaining < limit / 4) {
        return;
      }
      account.holder.unload();
    }
  }

  /** Counts states that wait for their turn in memory; negative when they no longer do. */
  public void addUnloaded(int states) {
    unloaded += states;
  }

  /** Returns the number of states that wait for their turn in memory. */
  public int unloaded() {
    return unloaded;
  }

  /** Returns the required bytes from which new data is rejected. */
  public long limitBytes() {
    return limit;
  }

  /** Returns the bytes that work in progress needs. */
  public long requiredBytes() {
    measureAll();
    return required.bytes();
  }

  /** Returns the bytes that can be dropped and read again. */
  public long cachedBytes() {
    measureAll();
    return cached;
  }

  /** Returns a warning for the operator from 80 % of the limit or of a token's share on. */
  public Optional<String> warning() {
    boolean isNearLimit = requiredBytes() >= limit - limit / 5;
    Optional<FairShare.Largest> largest = required.largest();
    if (!isNearLimit && unloaded == 0 && largest.filter(FairShare.Largest::isNearShare).isEmpty()) {
      return Optional.empty();
    }
    String turns =
        unloaded == 0 ? "" : unloaded + " collections do not fit in memory, and are served late: ";
    String holder =
        largest
            .map(most ->
                "; the token %s holds the most, %d %%".formatted(most.user(), most.percent()))
            .orElse("");
    return Optional.of(turns + "this node " + usage() + holder);
  }

  private String usage() {
    return "uses %d %% of its %d MiB of leader memory (a tenth of its heap): %s"
        .formatted(100 * required.bytes() / limit, limit >> 20, REMEDY);
  }
}
