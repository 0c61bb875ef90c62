package io.kringle.replication.service;

import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.CollectionKind;
import io.kringle.replication.CommandId;
import io.kringle.replication.ItemCollections;
import io.kringle.replication.LeaderMemory;
import io.kringle.replication.LeaderTerm;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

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
        new GuardedWorld(node.world(), task -> run(own, task)),
        node.codec(),
        node.ring(),
        new ScopedCollections());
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

  private final class ScopedCollections implements ItemCollections {
    @Override
    public void request(
        Id collection, Message request, Duration timeout, Consumer<Result<Message>> done) {
      node.collections().request(collection, request, timeout, guarded(done));
    }

    @Override
    public void command(
        Id collection,
        CommandId id,
        Message request,
        Duration timeout,
        Consumer<Result<Message>> done) {
      node.collections().command(collection, id, request, timeout, guarded(done));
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
    public List<Id> suspended(CollectionKind kind) {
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
    public void register(CollectionKind kind, Handler handler) {
      node.collections().register(kind, handler);
    }
  }
}
