package io.kringle.caches.protocol;

import io.kringle.caches.messages.CacheItem.Entry;
import io.kringle.caches.messages.CacheItem.Usage;
import io.kringle.caches.messages.CacheKey;
import io.kringle.caches.messages.CacheMessage;
import io.kringle.caches.messages.CacheMessage.Acquired;
import io.kringle.caches.messages.CacheMessage.Applied;
import io.kringle.caches.messages.CacheMessage.Lookup;
import io.kringle.caches.messages.CacheMessage.Outcome;
import io.kringle.caches.messages.CacheMessage.Removed;
import io.kringle.caches.messages.CacheMessage.Retention;
import io.kringle.caches.messages.CacheMessage.Value;
import io.kringle.caches.messages.CacheMessage.Written;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.ItemLoader;
import io.kringle.replication.ItemPrefetcher;
import io.kringle.replication.service.CollectionView.Found;
import io.kringle.replication.service.LeaderRequest;
import io.kringle.replication.service.OpenRequest;
import io.kringle.replication.service.ServiceContext;
import io.kringle.replication.service.ServiceState;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/** Serves the reads and writes of one shard of the distributed caches, at its Raft leader. */
final class Shard implements ServiceState {

  static final Failure MOVED =
      Failure.of(Failure.Kind.UNAVAILABLE, "the key's range is moving to another leader");

  /** A step reads at most this many entries of a shard, and stops after these bytes. */
  private static final int PAGE_ENTRIES = 32;

  private static final int PAGE_BYTES = 256 * 1024;
  private static final Duration SWEEP_PAUSE = Duration.ofMillis(250);

  final ServiceContext context;
  final References references = new References();
  private final CacheServer server;
  private final LoadLeases leases;
  private final KeyVersions versions;
  private final ItemLoader sweepLoader;
  private boolean isSweeping;

  /** The loaded value that has no room, while its waiters are woken. */
  private Optional<Value> unstored = Optional.empty();

  Shard(ServiceContext context, CacheServer server) {
    this.context = context;
    this.server = server;
    leases = new LoadLeases(context);
    versions = new KeyVersions(context);
    sweepLoader = context.newLoader();
    server.regroup(context.term());
  }

  ArcCaches arc() {
    return server.arc(context.term());
  }

  @Override
  public Optional<Failure> check(LeaderRequest<?> request) {
    if (request instanceof CacheMessage.Keyed keyed
        && !CacheLayout.shardOf(keyed.key()).equals(context.id())) {
      return Optional.of(Failure.of(Failure.Kind.INVALID, "the key belongs to another shard"));
    }
    return arc().shards.contains(this) ? Optional.empty() : Optional.of(MOVED);
  }

  @Override
  public void prefetch(LeaderRequest<?> request, ItemPrefetcher items) {
    prefetchItems(request, items);
    Optional<ArcCaches> arc = server.prefetchArc(context.term());
    if (request instanceof CacheMessage.Put put) {
      arc.ifPresent(known -> known.prefetchRoom(put.key(), put.value(), put.retention()));
    } else if (request instanceof CacheMessage.Fill fill) {
      arc.ifPresent(known -> known.prefetchRoom(fill.key(), fill.value(), fill.retention()));
    } else if (request instanceof CacheMessage.Clear clear) {
      prefetchPage(CacheLayout.entriesOf(clear.cache()), clear.after(), found -> true);
    }
  }

  /** Names the items of a request's key. */
  static void prefetchItems(LeaderRequest<?> request, ItemPrefetcher items) {
    if (request instanceof CacheMessage.Keyed keyed) {
      items.item(CacheLayout.itemOf(keyed.key()));
      if (!(request instanceof CacheMessage.Get)) {
        items.item(CacheLayout.USAGES + keyed.key().cache());
      }
    }
  }

  /** Makes the dry run of a {@link #visit} that removes entries, and so changes their totals. */
  Optional<String> prefetchPage(String prefix, String after, Predicate<Found<Entry>> visitor) {
    Set<String> caches = new TreeSet<>();
    Optional<String> last =
        visit(
            prefix,
            after,
            found -> {
              caches.add(CacheLayout.cacheOf(found.key()));
              return visitor.test(found);
            });
    caches.forEach(cache -> context.items().find(Usage.class, CacheLayout.USAGES + cache));
    return last;
  }

  boolean isExpired(Entry entry) {
    return entry.expiresAt() <= context.time();
  }

  private Optional<Entry> stored(String key) {
    return context.items().find(Entry.class, key);
  }

  private Optional<Value> read(String key) {
    return live(key, stored(key));
  }

  private Optional<Value> live(String key, Optional<Entry> stored) {
    long time = context.time();
    Optional<Entry> live = stored.filter(entry -> entry.expiresAt() > time);
    live.ifPresent(entry -> references.read(key));
    return live.map(entry -> new Value(entry.stamp(), entry.expiresAt() - time, entry.value()));
  }

  /** Reads the committed entry, so that no copies of values pile up behind uncommitted changes. */
  Result<Lookup> get(CacheMessage.Get get) {
    String key = CacheLayout.itemOf(get.key());
    Optional<Value> value =
        live(key, context.stored().get(key).flatMap(item -> item.read(Entry.class)));
    arc().countRead(get.key().cache(), value.isPresent());
    return Result.ok(
        new Lookup(
            value.map(found ->
                found.stamp() == get.knownStamp()
                    ? new Value(found.stamp(), found.remainingMillis(), Bytes.EMPTY)
                    : found),
            versions.of(get.key())));
  }

  void acquire(CacheMessage.Acquire acquire, OpenRequest<Acquired> open) {
    String key = CacheLayout.itemOf(acquire.key());
    Optional<Value> value = unstored.or(() -> read(key));
    Optional<Failure> refusal = context.items().memoryRefusal();
    if (value.isPresent()) {
      open.respond(new Acquired(value, 0));
    } else if (refusal.isPresent()) {
      open.complete(Result.failed(refusal.get()));
    } else {
      leases
          .acquire(key, acquire.session())
          .ifPresentOrElse(
              token -> open.respond(new Acquired(Optional.empty(), token)),
              () -> open.hold(key, () -> acquire(acquire, open)));
    }
  }

  Result<Applied> renew(CacheMessage.Renew renew) {
    return Result.ok(new Applied(leases.renew(CacheLayout.itemOf(renew.key()), renew.token())));
  }

  Result<Applied> release(CacheMessage.Release release) {
    String key = CacheLayout.itemOf(release.key());
    boolean isValid = leases.isValid(key, release.token());
    if (isValid) {
      leases.end(key);
    }
    return Result.ok(new Applied(isValid));
  }

  /** The token becomes the stamp of the entry, by which a copy of the request is recognized. */
  Result<Written> fill(CacheMessage.Fill fill) {
    String key = CacheLayout.itemOf(fill.key());
    if (!leases.isValid(key, fill.token())) {
      boolean isCopy = stored(key).filter(entry -> entry.stamp() == fill.token()).isPresent();
      return Result.ok(new Written(isCopy ? Outcome.STORED : Outcome.CONFLICT));
    }
    Result<Written> result = write(fill.key(), fill.token(), fill.value(), fill.retention());
    if (result.fold(written -> written.outcome().isRejection(), failure -> false)) {
      unstored = Optional.of(new Value(fill.token(), 0, fill.value()));
    }
    if (result.isOk()) {
      leases.end(key);
    }
    unstored = Optional.empty();
    return result;
  }

  Result<Written> put(CacheMessage.Put put) {
    String key = CacheLayout.itemOf(put.key());
    boolean isLoad = put.ifVersion() != 0;
    if ((isLoad && put.ifVersion() != versions.of(put.key()))
        || (put.ifAbsent() && read(key).isPresent())) {
      return Result.ok(new Written(Outcome.CONFLICT));
    }
    long stamp = context.random().nextLong() | 1;
    Result<Written> result = write(put.key(), stamp, put.value(), put.retention());
    if (result.isOk()) {
      leases.end(key);
    }
    // A loaded value says that the source was read, not that it has changed.
    if (!isLoad) {
      versions.advance(put.key());
    }
    return result;
  }

  private Result<Written> write(CacheKey name, long stamp, Bytes value, Retention retention) {
    String key = CacheLayout.itemOf(name);
    ArcCaches arc = arc();
    long maxBytes = arc.maxBytes(name.cache(), retention.maxBytes());
    long size = CacheLayout.entryBytes(key, value);
    return arc.makeRoom(name.cache(), context.tokens().caller(), maxBytes, size)
        .then(outcome -> {
          ShardBatch batch = new ShardBatch(this);
          stored(key).ifPresent(earlier -> batch.remove(key, earlier));
          if (outcome.isRejection()) {
            server.rejections++;
            return batch.propose(new Written(outcome));
          }
          long expiresAt = context.time() + retention.ttlMillis();
          batch.add(key, new Entry(stamp, expiresAt, value), maxBytes);
          Result<Written> result = batch.propose(new Written(Outcome.STORED));
          if (result.isOk()) {
            arc.proposed(this, size);
            references.written(key);
          }
          return result;
        });
  }

  Result<Applied> invalidate(CacheMessage.Invalidate invalidate) {
    String key = CacheLayout.itemOf(invalidate.key());
    boolean isAny = invalidate.stamp() == 0;
    Optional<Entry> entry = stored(key).filter(each -> isAny || each.stamp() == invalidate.stamp());
    ShardBatch batch = new ShardBatch(this);
    entry.ifPresent(found -> batch.remove(key, found));
    Result<Applied> result =
        batch.propose(new Applied(entry.filter(found -> !isExpired(found)).isPresent()));
    if (isAny) {
      leases.end(key);
      versions.advance(invalidate.key());
    }
    return result;
  }

  Result<Removed> clear(CacheMessage.Clear clear) {
    String prefix = CacheLayout.entriesOf(clear.cache());
    if (clear.after().isEmpty()) {
      leases.endAll(prefix);
      versions.advanceAll(clear.cache());
    }
    return removePage(prefix, clear.after(), entry -> true);
  }

  private Result<Removed> removePage(String prefix, String after, Predicate<Entry> isRemoved) {
    ShardBatch batch = new ShardBatch(this);
    Optional<String> last =
        visit(
            prefix,
            after,
            found -> {
              if (isRemoved.test(found.item())) {
                batch.remove(found.key(), found.item());
              }
              return true;
            });
    return batch.propose(new Removed(batch.removals(), last));
  }

  /**
   * Visits one page of the entries with a prefix, until the visitor returns false.
   *
   * @return the last visited key, unless no entry follows it
   */
  Optional<String> visit(String prefix, String after, Predicate<Found<Entry>> visitor) {
    Page page = new Page(visitor);
    boolean isAtEnd =
        context.items().stream(Entry.class, prefix, after + '\0', PAGE_ENTRIES).allMatch(page);
    return isAtEnd ? Optional.empty() : Optional.of(page.last);
  }

  private static final class Page implements Predicate<Found<Entry>> {
    private final Predicate<Found<Entry>> visitor;
    private String last = "";
    private int entries;
    private long bytes;

    Page(Predicate<Found<Entry>> visitor) {
      this.visitor = visitor;
    }

    @Override
    public boolean test(Found<Entry> found) {
      last = found.key();
      bytes += found.item().value().size();
      return visitor.test(found) && ++entries < PAGE_ENTRIES && bytes < PAGE_BYTES;
    }
  }

  @Override
  public void sweep() {
    if (!isSweeping) {
      isSweeping = true;
      sweepAfter("");
    }
  }

  /** The pause is random, because all shards of an arc begin together. */
  private void sweepAfter(String key) {
    context.after(
        Duration.ofNanos(context.random().nextLong(2 * SWEEP_PAUSE.toNanos())),
        () -> sweepPage(key));
  }

  private void sweepPage(String key) {
    Runnable dryRun =
        () -> {
          server.prefetchArc(context.term());
          prefetchPage(CacheLayout.ENTRIES, key, found -> true);
        };
    if (sweepLoader.isLoaded(dryRun, () -> sweepPage(key))) {
      removePage(CacheLayout.ENTRIES, key, this::isExpired)
          .fold(Removed::last, failure -> Optional.<String>empty())
          .ifPresentOrElse(this::sweepAfter, () -> isSweeping = false);
    }
  }

  /** A shard stays in memory even without entries, because it has a share of its arc's limit. */
  @Override
  public boolean isIdle() {
    return false;
  }

  @Override
  public boolean isUnloadable() {
    return false;
  }

  @Override
  public boolean hasDeadline() {
    return arc().hasEntries();
  }

  @Override
  public long heapBytes() {
    return leases.heapBytes() + versions.heapBytes();
  }

  @Override
  public long cachedBytes() {
    return references.heapBytes();
  }

  @Override
  public void dropCached() {
    references.clear();
  }

  @Override
  public void end() {
    server.regroup(context.term());
  }
}
