package io.kringle.caches.messages;

import io.kringle.caches.CachesConfig;
import io.kringle.common.Bytes;
import io.kringle.common.FairShare;
import io.kringle.common.Ranges;
import io.kringle.common.access.Grant;
import io.kringle.ring.Message;

/** The data that a shard of the distributed caches stores: entries and their totals. */
public sealed interface CacheItem extends Message {

  /**
   * A cached value.
   *
   * @param stamp distinguishes it from the other values of its key; never 0
   * @param expiresAt on the shard's clock, in milliseconds
   */
  record Entry(long stamp, long expiresAt, Bytes value) implements CacheItem {
    public Entry {
      Ranges.number("expiresAt", expiresAt);
    }
  }

  /**
   * The totals of one cache in one shard, which change together with its entries. A new leader
   * reads these instead of all entries.
   *
   * @param maxBytes the maximum size of the whole cache; 0 for none
   * @param token the {@linkplain Grant#label label} of the token that is charged for the name
   */
  record Usage(long entries, long bytes, long maxBytes, String token) implements CacheItem {

    /** The usage of a cache without entries, which is not stored. */
    public static final Usage NONE = new Usage(0, 0, 0);

    public Usage {
      Ranges.within("entries", entries, 0, CachesConfig.MAX_BYTES);
      Ranges.within("bytes", bytes, 0, CachesConfig.MAX_BYTES);
      Ranges.within("maxBytes", maxBytes, 0, CachesConfig.MAX_BYTES);
      Grant.checkLabel(token);
    }

    /** Creates totals that name no token. */
    public Usage(long entries, long bytes, long maxBytes) {
      this(entries, bytes, maxBytes, FairShare.ANONYMOUS);
    }
  }
}
