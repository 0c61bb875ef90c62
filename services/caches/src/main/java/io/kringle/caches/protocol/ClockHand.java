package io.kringle.caches.protocol;

import io.kringle.caches.messages.CacheItem.Entry;
import io.kringle.common.Failure;
import io.kringle.replication.service.CollectionView.Found;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Chooses the cache entries with a prefix to evict, by the CLOCK algorithm with counters (Smith
 * 1978). The hand moves through the stored entries in key order, so a leader needs no index of
 * them.
 */
final class ClockHand {

  /** After sparing this many entries or bytes in a row, the hand evicts the next entry anyway. */
  private static final int MAX_SPARED = 128;

  private static final long MAX_SPARED_BYTES = 8 << 20;

  private final ArcCaches arc;
  private final String prefix;
  private int shard;
  private String after = "";
  private int spared;
  private long sparedBytes;

  ClockHand(ArcCaches arc, String prefix) {
    this.arc = arc;
    this.prefix = prefix;
  }

  /**
   * Evicts entries of at least this size, or all. Returns why a change was rejected, if one was.
   */
  Optional<Failure> evict(long bytes) {
    int maxVisits = (References.AFTER_READ + 2) * arc.shards.size() + MAX_SPARED;
    long missing = bytes;
    for (int fruitless = 0; missing > 0 && fruitless < maxVisits; fruitless++) {
      Visit visit = new Visit(arc.shards.get(shard), missing);
      visit.here.context.guard(visit::run);
      if (visit.rejection.isPresent()) {
        return visit.rejection;
      }
      fruitless = visit.missing < missing ? 0 : fruitless;
      missing = visit.missing;
    }
    return Optional.empty();
  }

  /** Makes the dry run of {@link #evict}. One lap is enough, as the next reads the same entries. */
  void prefetch(long bytes) {
    Preview preview = new Preview(bytes);
    String from = after;
    for (int passed = 0; preview.missing > 0 && passed <= arc.shards.size(); ) {
      Shard here = arc.shards.get((shard + passed) % arc.shards.size());
      from = here.prefetchPage(prefix, from, found -> preview.pass(here, found)).orElse("");
      passed += from.isEmpty() ? 1 : 0;
    }
  }

  private static boolean maySpare(int spared, long sparedBytes) {
    return spared < MAX_SPARED && sparedBytes < MAX_SPARED_BYTES;
  }

  /** Predicts the decisions of the hand, and changes nothing. */
  private final class Preview {
    long missing;
    private int passed = spared;
    private long passedBytes = sparedBytes;

    Preview(long missing) {
      this.missing = missing;
    }

    boolean pass(Shard here, Found<Entry> found) {
      if (!here.isExpired(found.item())
          && maySpare(passed, passedBytes)
          && here.references.isReferenced(found.key())) {
        passed++;
        passedBytes += found.item().value().size();
      } else {
        passed = 0;
        passedBytes = 0;
        missing -= CacheLayout.entryBytes(found.key(), found.item().value());
      }
      return missing > 0;
    }
  }

  /** Moves the hand over one page of a shard. */
  private final class Visit {
    final Shard here;
    final List<String> evicted = new ArrayList<>();
    long missing;

    /** Stays as it is if the shard has ended or fails. */
    Optional<Failure> rejection = Optional.of(Shard.MOVED);

    Visit(Shard here, long missing) {
      this.here = here;
      this.missing = missing;
    }

    void run() {
      if (arc.hasEnded() || !here.context.isLeading()) {
        return;
      }
      ShardBatch batch = new ShardBatch(here);
      after = here.visit(prefix, after, found -> pass(batch, found)).orElse("");
      if (after.isEmpty()) {
        shard = (shard + 1) % arc.shards.size();
      }
      rejection = batch.propose();
      if (rejection.isEmpty()) {
        evicted.forEach(arc::countEviction);
      }
    }

    private boolean pass(ShardBatch batch, Found<Entry> found) {
      boolean isLive = !here.isExpired(found.item());
      if (isLive && maySpare(spared, sparedBytes) && here.references.spare(found.key())) {
        spared++;
        sparedBytes += found.item().value().size();
        return true;
      }
      spared = 0;
      sparedBytes = 0;
      missing -= batch.remove(found.key(), found.item());
      if (isLive) {
        evicted.add(CacheLayout.cacheOf(found.key()));
      }
      return missing > 0;
    }
  }
}
