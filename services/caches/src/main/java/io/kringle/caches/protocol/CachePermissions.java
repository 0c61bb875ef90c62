package io.kringle.caches.protocol;

import static io.kringle.common.access.Role.MONITOR;
import static io.kringle.common.access.Role.READ;
import static io.kringle.common.access.Role.WRITE;

import io.kringle.caches.messages.CacheMessage;
import io.kringle.common.access.Role;
import io.kringle.ring.Requirement;
import io.kringle.ring.Schema;

/** Declares the permissions that cache requests need. Its name prefixes apply to caches. */
public final class CachePermissions {

  private static final Requirement ANY_SHARD = Requirement.in(CacheLayout.SHARDS::contains);

  private CachePermissions() {}

  public static void declare(Schema schema) {
    schema
        .allowFromClients(CacheMessage.Get.class, get -> require(get, READ))
        .allowFromClients(
            CacheMessage.Acquire.class, acquire -> require(acquire, READ).and(write(acquire)))
        .allowFromClients(CacheMessage.Renew.class, CachePermissions::write)
        .allowFromClients(CacheMessage.Release.class, CachePermissions::write)
        .allowFromClients(CacheMessage.Fill.class, CachePermissions::write)
        .allowFromClients(CacheMessage.Put.class, CachePermissions::write)
        .allowFromClients(CacheMessage.Invalidate.class, CachePermissions::write)
        .allowFromClients(
            CacheMessage.Clear.class,
            clear -> ANY_SHARD.and(Requirement.name(clear.cache(), WRITE)))
        .allowFromClients(
            CacheMessage.Describe.class,
            describe -> ANY_SHARD.and(Requirement.name(describe.prefix(), MONITOR)));
  }

  private static Requirement write(CacheMessage.Keyed request) {
    return require(request, WRITE);
  }

  private static Requirement require(CacheMessage.Keyed request, Role role) {
    return Requirement.in(CacheLayout.shardOf(request.key()))
        .and(Requirement.name(request.key().cache(), role));
  }
}
