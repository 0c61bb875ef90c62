package io.kringle.node.spi;

import io.kringle.KringleException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Closes the results that a {@link NodeFuture} depends on, such as a lease, if its caller stops
 * waiting for them. Thread-safe.
 */
sealed interface Ownership {

  /** Records that the caller has left, and returns the resources that it was waiting for. */
  default List<Resource<?>> leave() {
    List<Resource<?>> found = new ArrayList<>();
    // Not recursive, because a loop of stages makes a chain of any length.
    Deque<Ownership> open = new ArrayDeque<>(List.of(this));
    while (!open.isEmpty()) {
      Ownership next = open.pop();
      if (next instanceof Resource<?> resource) {
        found.add(resource);
      } else if (next instanceof Composed composed) {
        composed.hasLeft = true;
        Optional.ofNullable(composed.first).ifPresent(open::push);
        Optional.ofNullable(composed.second).ifPresent(open::push);
      }
    }
    return found;
  }

  /** The result of one operation. */
  final class Resource<T> implements Ownership {
    private final CompletableFuture<T> future;
    private final Consumer<? super T> release;
    private final AtomicReference<@Nullable T> unreleased = new AtomicReference<>();

    /** The calls and stages that have asked the operation's own future for its result. */
    private final AtomicInteger readers = new AtomicInteger();

    Resource(CompletableFuture<T> future, Consumer<? super T> release) {
      this.future = future;
      this.release = release;
    }

    void arrived(T value) {
      unreleased.set(value);
    }

    // Justification: an equal object would not do; it must be the same one.
    @SuppressWarnings("ReferenceEquality")
    boolean isResultOf(CompletableFuture<?> stage) {
      return stage == future;
    }

    void addReaders(int count) {
      readers.addAndGet(count);
    }

    /** Releases the resource that one reader has missed, unless there is another reader. */
    void missed() {
      if (readers.decrementAndGet() == 0) {
        discard(unreleased.get());
      }
    }

    /** Returns an executor for one reader, which misses the resource if its task is rejected. */
    // Justification for the broad catch: the exception is rethrown.
    @SuppressWarnings("IllegalCatch")
    Executor guard(Executor executor) {
      return task -> {
        try {
          executor.execute(task);
        } catch (Throwable rejection) {
          missed();
          throw rejection;
        }
      };
    }

    /** Fails the operation's future, and returns false if it is already complete. */
    boolean withdraw() {
      return !future.isDone() && future.completeExceptionally(withdrawn());
    }

    static KringleException withdrawn() {
      return new KringleException(
          KringleException.Kind.CLOSED,
          "the operation was withdrawn because its caller stopped waiting; start it again");
    }

    /** Releases the resource if it is the given result, which nobody will receive. */
    // Justification: an equal object would not do; it must be the same one.
    @SuppressWarnings("ReferenceEquality")
    void discard(@Nullable Object result) {
      T value = unreleased.get();
      if (value != null
          && content(value) == content(result)
          && unreleased.compareAndSet(value, null)) {
        release.accept(value);
      }
    }

    private static @Nullable Object content(@Nullable Object value) {
      return value instanceof Optional<?> optional ? optional.orElse(null) : value;
    }
  }

  /** The ownership of a stage that waits for two stages, together or one after the other. */
  final class Composed implements Ownership {
    private volatile @Nullable Ownership first;
    private volatile @Nullable Ownership second;
    private volatile boolean hasLeft;

    Composed(@Nullable Ownership first, @Nullable Ownership second) {
      this.first = first;
      this.second = second;
    }

    /** Forgets all but the latest resources, so that an endless chain of stages needs no memory. */
    void prune() {
      first = first instanceof Resource<?> ? first : null;
      second = second instanceof Resource<?> ? second : null;
    }

    /** Adds the second stage, and withdraws it if the caller has already left. */
    void continueWith(@Nullable Ownership next) {
      if (first instanceof Composed done) {
        // Keeps only the latest resource, so that an endless chain of stages needs no memory.
        first = done.second instanceof Resource<?> ? done.second : done.first;
      }
      second = next;
      if (hasLeft && next != null) {
        next.leave().forEach(Resource::withdraw);
      }
    }
  }
}
