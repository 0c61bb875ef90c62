package io.kringle.replication.collection;

import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.common.Timer;
import io.kringle.replication.ItemCollections;
import io.kringle.replication.LeaderMemory;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Event;
import io.kringle.ring.Id;
import io.kringle.ring.Links;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * The environment of the in-memory state of one collection. Its timers and callbacks run under
 * {@link ItemCollections#guard}, and not at all once the state has failed.
 */
final class CollectionScope {
  private final CollectionContext node;
  private final Id own;
  private boolean hasFailed;

  CollectionScope(CollectionContext node, Id collection) {
    this.node = node;
    this.own = collection;
  }

  CollectionContext context() {
    return new CollectionContext(
        new ScopedWorld(), node.codec(), node.ring(), new ScopedCollections());
  }

  /** Silences a state that may be inconsistent, so that it cannot disturb its successor. */
  void fail() {
    hasFailed = true;
  }

  private void run(Id collection, Runnable action) {
    if (!hasFailed) {
      node.collections().guard(collection, action);
    }
  }

  private <T> Consumer<T> guarded(Consumer<T> callback) {
    return value -> run(own, () -> callback.accept(value));
  }

  private final class ScopedWorld implements World {
    @Override
    public Timer after(Duration delay, Runnable task) {
      return node.world().after(delay, () -> run(own, task));
    }

    @Override
    public long now() {
      return node.world().now();
    }

    @Override
    public long clock() {
      return node.world().clock();
    }

    @Override
    public long wallClock() {
      return node.world().wallClock();
    }

    @Override
    public RandomGenerator random() {
      return node.world().random();
    }

    @Override
    public boolean send(Peer to, Message message) {
      return node.world().send(to, message);
    }

    @Override
    public void contact(Endpoint to, Message message) {
      node.world().contact(to, message);
    }

    @Override
    public void report(Event event) {
      node.world().report(event);
    }

    @Override
    public void contain(String where, RuntimeException fault) {
      node.world().contain(where, fault);
    }

    @Override
    public long maxHeapBytes() {
      return node.world().maxHeapBytes();
    }

    @Override
    public Links links() {
      return node.world().links();
    }
  }

  private final class ScopedCollections implements ItemCollections {
    @Override
    public void request(
        Id collection, Message request, Duration timeout, Consumer<Result<Message>> done) {
      node.collections().request(collection, request, timeout, guarded(done));
    }

    @Override
    public void longPoll(
        Id collection, Message request, Duration timeout, Consumer<Result<Message>> done) {
      node.collections().longPoll(collection, request, timeout, guarded(done));
    }

    @Override
    public Optional<Failure> change(Id collection, Change change, Consumer<Boolean> done) {
      return node.collections().change(collection, change, guarded(done));
    }

    @Override
    public void guard(Id collection, Runnable action) {
      run(collection, action);
    }

    @Override
    public List<Id> suspended(Kind kind) {
      return node.collections().suspended(kind);
    }

    @Override
    public long time(Id collection) {
      return node.collections().time(collection);
    }

    @Override
    public Optional<LeaderTerm> term(Id collection) {
      return node.collections().term(collection);
    }

    @Override
    public Optional<Bytes> item(Id collection, String key) {
      return node.collections().item(collection, key);
    }

    @Override
    public List<Item> items(Id collection, String after, int maxBytes) {
      return node.collections().items(collection, after, maxBytes);
    }

    @Override
    public LeaderMemory memory() {
      return node.collections().memory();
    }

    @Override
    public void register(Kind kind, Handler handler) {
      node.collections().register(kind, handler);
    }
  }
}
