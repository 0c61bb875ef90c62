package io.kringle.caches.messages;

import io.kringle.ring.Schema;

/** Assigns the type numbers of the messages and stored items of caches: 650 to 699. */
public final class CacheWireNumbers {

  private CacheWireNumbers() {}

  public static void register(Schema schema) {
    schema
        .add(650, CacheKey.class)
        .addCarried(651, CacheItem.Entry.class)
        .addCarried(652, CacheItem.Usage.class)
        .add(653, CacheMessage.Retention.class)
        .add(654, CacheMessage.Value.class)
        .addCarried(655, CacheMessage.Get.class)
        .addCarried(656, CacheMessage.Lookup.class)
        .addCarried(657, CacheMessage.Acquire.class)
        .addCarried(658, CacheMessage.Acquired.class)
        .addCarried(659, CacheMessage.Renew.class)
        .addCarried(660, CacheMessage.Release.class)
        .addCarried(661, CacheMessage.Fill.class)
        .addCarried(662, CacheMessage.Put.class)
        .addCarried(663, CacheMessage.Written.class)
        .addCarried(664, CacheMessage.Invalidate.class)
        .addCarried(665, CacheMessage.Applied.class)
        .addCarried(666, CacheMessage.Clear.class)
        .addCarried(667, CacheMessage.Removed.class)
        .addCarried(668, CacheMessage.Describe.class)
        .addCarried(669, CacheMessage.Description.class)
        .add(670, CacheMessage.Totals.class)
        .add(671, CacheMessage.CapacityRequest.class)
        .add(672, CacheMessage.Capacity.class);
  }
}
