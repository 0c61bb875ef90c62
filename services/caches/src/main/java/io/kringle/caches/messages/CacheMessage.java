package io.kringle.caches.messages;

import io.kringle.KringleCaches;
import io.kringle.Names;
import io.kringle.caches.CachesConfig;
import io.kringle.common.Bytes;
import io.kringle.common.Ranges;
import io.kringle.replication.service.ChargedRequest;
import io.kringle.replication.service.LeaderRequest;
import io.kringle.replication.timing.NamedRequest;
import io.kringle.ring.Added;
import io.kringle.ring.Message;
import java.util.List;
import java.util.Optional;

/** The requests to the leaders of caches, their responses, and the reports of members. */
public sealed interface CacheMessage extends Message {

  /** The maximum number of caches that have entries in one arc. */
  int MAX_CACHES = 1_000;

  /** A request about one entry, to the shard of its key. */
  interface Keyed extends NamedRequest {
    CacheKey key();

    @Override
    default String target() {
      return "caches/" + key().cache() + "/" + key().key();
    }
  }

  /**
   * The terms on which a value is stored.
   *
   * @param maxBytes the maximum size of the cache; 0 to leave it as it is
   */
  record Retention(long ttlMillis, long maxBytes) {
    public Retention {
      Ranges.within("ttlMillis", ttlMillis, 1, Ranges.MAX_MILLIS);
      Ranges.within("maxBytes", maxBytes, 0, CachesConfig.MAX_BYTES);
    }
  }

  /**
   * A value as a reader receives it.
   *
   * @param stamp distinguishes it from the other values of its key
   * @param remainingMillis its remaining time to live; 0 if it is not stored
   */
  record Value(long stamp, long remainingMillis, Bytes bytes) {
    public Value {
      Ranges.number("remainingMillis", remainingMillis);
    }
  }

  /** Reads an entry. If it has the stamp that the sender knows, its bytes are left out. */
  record Get(CacheKey key, long knownStamp) implements CacheMessage, Keyed, LeaderRequest<Lookup> {}

  /**
   * The response to a get.
   *
   * @param value empty if the key is missing or has expired
   * @param version the version of the key, for a {@link Put}; 0 if the leader keeps no versions
   */
  record Lookup(Optional<Value> value, @Added(omitZero = true) long version)
      implements CacheMessage {}

  /**
   * Waits for the value of a key, or for the lease that permits its load.
   *
   * @param session identifies the sender, which gets its own lease again
   */
  record Acquire(CacheKey key, long session)
      implements CacheMessage, Keyed, LeaderRequest<Acquired> {}

  /** Contains either the value or the token of the lease. */
  record Acquired(Optional<Value> value, long token) implements CacheMessage {}

  /** Extends a lease. */
  record Renew(CacheKey key, long token) implements CacheMessage, Keyed, LeaderRequest<Applied> {}

  /** Ends a lease without a value. */
  record Release(CacheKey key, long token) implements CacheMessage, Keyed, LeaderRequest<Applied> {}

  /** Ends a lease with the loaded value. */
  record Fill(CacheKey key, long token, Bytes value, Retention retention)
      implements CacheMessage, Keyed, LeaderRequest<Written> {
    public Fill {
      Ranges.atMost("the size of value", KringleCaches.MAX_VALUE_BYTES, value.size());
    }
  }

  /**
   * Stores a value and ends the lease of its key.
   *
   * @param ifVersion the version that the key must still have; 0 for any
   */
  record Put(
      CacheKey key,
      Bytes value,
      Retention retention,
      boolean ifAbsent,
      @Added(omitZero = true) long ifVersion)
      implements CacheMessage, Keyed, LeaderRequest<Written>, ChargedRequest {
    public Put {
      Ranges.atMost("the size of value", KringleCaches.MAX_VALUE_BYTES, value.size());
    }

    @Override
    public String target() {
      return "caches/" + key.cache();
    }
  }

  /** The result of a write. */
  enum Outcome {
    STORED,
    /** The lease has ended, or a conditional put has found a value or another version. */
    CONFLICT,
    /** The value exceeds its arc's share of the cache's maximum size. */
    ABOVE_MAXIMUM,
    /** The value exceeds its arc's share of the budget. */
    ABOVE_BUDGET,
    /** A member of the arc is short of memory or disk space. */
    NO_SPACE,
    /** The arc has {@link #MAX_CACHES} other caches. */
    TOO_MANY_CACHES;

    /** Whether evictions cannot make room for the value. Its key has no value now. */
    public boolean isRejection() {
      return this != STORED && this != CONFLICT;
    }
  }

  /** Responds to a put or a fill. */
  record Written(Outcome outcome) implements CacheMessage {}

  /** Removes an entry and ends its lease; or, unless the stamp is 0, removes only that value. */
  record Invalidate(CacheKey key, long stamp)
      implements CacheMessage, Keyed, LeaderRequest<Applied> {}

  /** Tells whether the lease or the entry existed. */
  record Applied(boolean found) implements CacheMessage {}

  /** Removes the next entries of a cache after an item key. The first request ends its leases. */
  record Clear(String cache, String after) implements CacheMessage, LeaderRequest<Removed> {
    public Clear {
      CacheKey.checkCache(cache);
      Ranges.length("after", after, Names.MAX_BYTES);
    }
  }

  /** Counts the removed entries, and names the item key after which more may follow. */
  record Removed(int count, Optional<String> last) implements CacheMessage {
    public Removed {
      Ranges.count("count", count);
      last.ifPresent(key -> Ranges.length("last", key, Names.MAX_BYTES));
    }
  }

  /** Asks for the caches with a prefix in all shards of the addressed arc. */
  record Describe(String prefix) implements CacheMessage, LeaderRequest<Description> {
    public Describe {
      Ranges.length("the prefix of a cache name", prefix, KringleCaches.MAX_NAME_BYTES);
    }
  }

  /** Lists the shards of an arc, and the caches in them. */
  record Description(List<Integer> shards, List<Totals> caches) implements CacheMessage {
    public Description {
      shards = Ranges.atMost("shards", CacheKey.SHARDS, shards);
      caches = Ranges.atMost("caches", MAX_CACHES, caches);
    }
  }

  /** The size and the counters of one cache in one arc. */
  record Totals(String cache, CacheItem.Usage usage, long hits, long misses, long evictions) {}

  /** Asks another member of an arc for its {@link Capacity}. */
  record CapacityRequest() implements CacheMessage {}

  /**
   * The space that a member has for each shard that it stores.
   *
   * @param budgetBytes the shard's share of the budget
   * @param growthBytes by how much the shard may grow now; negative if it must shrink
   * @param isFull whether even replacing entries would take too much space
   */
  record Capacity(long budgetBytes, long growthBytes, boolean isFull) implements CacheMessage {
    public Capacity {
      Ranges.within("budgetBytes", budgetBytes, 0, CachesConfig.MAX_BYTES);
      Ranges.within("growthBytes", growthBytes, -CachesConfig.MAX_BYTES, CachesConfig.MAX_BYTES);
    }

    /** Returns the capacity that both members have. */
    public Capacity min(Capacity other) {
      return new Capacity(
          Math.min(budgetBytes, other.budgetBytes),
          Math.min(growthBytes, other.growthBytes),
          isFull || other.isFull);
    }
  }
}
