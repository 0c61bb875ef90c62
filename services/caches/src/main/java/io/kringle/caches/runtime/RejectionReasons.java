package io.kringle.caches.runtime;

import io.kringle.KringleException;
import io.kringle.caches.messages.CacheKey;
import io.kringle.caches.messages.CacheMessage;
import io.kringle.caches.messages.CacheMessage.Outcome;

/** Explains why a value is not stored in a cache. */
final class RejectionReasons {

  private RejectionReasons() {}

  static KringleException of(KringleException.Kind kind, CacheKey key, String reason) {
    return new KringleException(kind, "the value of " + key + " is not stored: " + reason);
  }

  static KringleException of(CacheKey key, Outcome outcome) {
    String reason =
        switch (outcome) {
          case ABOVE_MAXIMUM ->
              "it exceeds its range's share of the cache's maximum size; raise that size";
          case ABOVE_BUDGET ->
              "it exceeds its range's share of the members' budget; raise caches.budget";
          case TOO_MANY_CACHES ->
              CacheMessage.MAX_CACHES
                  + " other caches have entries, or the token has had its share of them; clear"
                  + " some";
          default ->
              "a member that stores its range is short of memory or disk space; free or add some";
        };
    return of(KringleException.Kind.NO_SPACE, key, reason);
  }
}
