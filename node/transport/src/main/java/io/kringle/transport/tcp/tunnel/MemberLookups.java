package io.kringle.transport.tcp.tunnel;

import io.kringle.common.BoundedMap;
import io.kringle.common.Failure;
import io.kringle.common.KeyedRateLimiter;
import io.kringle.common.RateLimiter;
import io.kringle.common.Result;
import io.kringle.common.io.ClientNetwork;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.transport.nat.NodeLookup;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Finds the address of the node to which a client wants its connection forwarded. Requests for one
 * id share a lookup, and lookups are limited to half of the rate that other members allow, so that
 * clients cannot use up this member's own share. A client has shown no token yet, so each address
 * gets half of that rate. Leaves are found without a message, and so without a limit. Confined to
 * the event loop.
 */
final class MemberLookups {
  private static final int PER_SECOND = 50;
  private static final int BURST = 200;
  private static final long LIFETIME_NANOS = Duration.ofMillis(250).toNanos();

  private final NodeLookup ring;
  private final Predicate<Id> isKnown;
  private final LongSupplier clock;
  private final KeyedRateLimiter<ClientNetwork> byAddress =
      new KeyedRateLimiter<>(PER_SECOND / 2.0, BURST / 2);
  private final RateLimiter rate = new RateLimiter(PER_SECOND, BURST);
  private final BoundedMap<Id, Lookup> recent = new BoundedMap<>(BURST);

  private record Lookup(long begun, CompletableFuture<Result<Peer>> result) {}

  MemberLookups(NodeLookup ring, Predicate<Id> isKnown, LongSupplier clock) {
    this.ring = ring;
    this.isKnown = isKnown;
    this.clock = clock;
  }

  /** Fails with {@code NOT_FOUND} if the ring has no such member, or none with an address. */
  void find(Id id, ClientNetwork client, Consumer<Result<Peer>> done) {
    long now = clock.getAsLong();
    Lookup lookup = recent.get(id);
    if (lookup == null || now - lookup.begun() > LIFETIME_NANOS) {
      if (!isKnown.test(id) && !(byAddress.tryTake(client, 1, now) && rate.tryTake(1, now))) {
        done.accept(Result.failed(Failure.Kind.OVERLOADED, "the member has too many lookups"));
        return;
      }
      CompletableFuture<Result<Peer>> result = new CompletableFuture<>();
      lookup = new Lookup(now, result);
      recent.putNewest(id, lookup);
      ring.find(id, found -> result.complete(found.then(MemberLookups::requireAddress)));
    }
    var _ = lookup.result().thenAccept(done);
  }

  private static Result<Peer> requireAddress(Peer node) {
    return node.endpoint().isDialable()
        ? Result.ok(node)
        : Result.failed(Failure.Kind.NOT_FOUND, "the node is not a member that can be dialled");
  }
}
