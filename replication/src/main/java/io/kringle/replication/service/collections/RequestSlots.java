package io.kringle.replication.service.collections;

import io.kringle.common.FairShare;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.ClientMessage.Reply;
import io.kringle.ring.Id;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Bounds the unanswered requests to replicated services at a leader, in number, bytes and time. A
 * request takes one slot, and one more for each KiB.
 *
 * <p>Invariants: at most {@value #CAPACITY} slots are taken. A sender gets a slot only while it has
 * fewer than remain free, so it always leaves room for others. So does a token, however many
 * clients use it. Each request is answered once.
 */
final class RequestSlots {
  static final int CAPACITY = 65_536;

  /** Far longer than a long poll. By then, a remote sender has given up or sent a retry. */
  static final Duration LIFETIME = Duration.ofSeconds(10);

  private static final int SLOT_BYTES = 1_024;

  private final World world;

  /** Oldest first. */
  private final Set<Request> open = new LinkedHashSet<>();

  private final FairShare bySender = new FairShare(CAPACITY, CAPACITY);
  private final FairShare byToken = FairShare.ofStored(CAPACITY, Long.MAX_VALUE);

  RequestSlots(World world) {
    this.world = world;
  }

  /** An admitted request. */
  final class Request {
    private final Id sender;
    private final String token;
    private final Id collection;
    private final int slots;
    private final long since = world.now();
    private final Consumer<Reply> done;

    private Request(Id sender, String token, Id collection, int slots, Consumer<Reply> done) {
      this.sender = sender;
      this.token = token;
      this.collection = collection;
      this.slots = slots;
      this.done = done;
    }

    /** Frees the slots and replies, unless the request has been answered or has expired. */
    void answer(Reply reply) {
      if (open.remove(this)) {
        byToken.add(token, -slots, 0);
        bySender.release(sender, slots);
        done.accept(reply);
      }
    }
  }

  /** Admits a request; returns empty if its sender must retry later. */
  Optional<Request> admit(Id sender, String token, Id collection, int bytes, Consumer<Reply> done) {
    expire();
    int slots = 1 + bytes / SLOT_BYTES;
    if (!byToken.admits(token) || !bySender.tryTake(sender, slots)) {
      return Optional.empty();
    }
    Request request = new Request(sender, token, collection, slots, done);
    open.add(request);

    byToken.add(token, slots, 0);
    return Optional.of(request);
  }

  /** Needs no timer, because a slot is missed only when another request arrives. */
  private void expire() {
    while (!open.isEmpty()) {
      Request oldest = open.iterator().next();
      if (world.now() - oldest.since < LIFETIME.toNanos()) {
        return;
      }
      oldest.answer(new ClientMessage.Dropped());
    }
  }

  /** Answers the open requests to the matching collections. */
  void answerAll(Predicate<Id> collections, Reply reply) {
    List<Request> matching =
        open.stream().filter(request -> collections.test(request.collection)).toList();
    matching.forEach(request -> request.answer(reply));
  }
}
