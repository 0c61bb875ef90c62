package io.kringle.replication.service.collections;

import io.kringle.replication.CollectionKind;
import io.kringle.replication.ItemCollections;
import io.kringle.replication.ItemCollections.RequestHandler;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.ring.World;
import java.util.Comparator;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Holds the request handler of each feature that uses replicated sorted maps (collections). */
public final class CollectionHandlers {
  private static final int FRAMES_TO_CHANGE = 256;
  private static final int FRAMES_TO_SUSPEND = 2_048;

  private final World world;
  private final Map<CollectionKind, Registered> byKind =
      new TreeMap<>(Comparator.comparingInt(CollectionKind::number));

  /** The error that has interrupted {@link #changeReplica}, and must end the node's instance. */
  private @Nullable Error fatal;

  private record Registered(RequestHandler requests, ItemCollections.Handler handler) {}

  CollectionHandlers(World world) {
    this.world = world;
  }

  /** Registers the handler of a kind, as {@link ItemCollections#register} specifies. */
  void register(CollectionKind kind, RequestHandler requests, ItemCollections.Handler handler) {
    if (byKind.putIfAbsent(kind, new Registered(requests, handler)) != null) {
      throw new IllegalStateException(kind + " already has a handler");
    }
  }

  /** Returns the handler of a collection; empty if its kind is not registered here. */
  public Optional<ItemCollections.Handler> of(Id collection) {
    return Optional.ofNullable(byKind.get(CollectionKind.of(collection))).map(Registered::handler);
  }

  /** Returns the handler of the requests for a collection whose kind is registered here. */
  RequestHandler requests(Id collection) {
    return Objects.requireNonNull(byKind.get(CollectionKind.of(collection))).requests();
  }

  /** Asks the handler of a collection; returns {@code fallback} if there is none, or it throws. */
  public <T> T ask(Id collection, Function<ItemCollections.Handler, T> question, T fallback) {
    return of(collection).map(handler -> ask(handler, question, fallback)).orElse(fallback);
  }

  // Justification for the broad catch: a defect in one feature must not stop the node.
  @SuppressWarnings("IllegalCatch")
  private <T> T ask(
      ItemCollections.Handler handler, Function<ItemCollections.Handler, T> question, T fallback) {
    try {
      return question.apply(handler);
    } catch (Throwable thrown) {
      contain("the handler of a collection", thrown);
      return fallback;
    }
  }

  /** Whether an item collection in the range is waiting for its arc's clock. */
  public boolean hasDeadline(Arc range) {
    return byKind.values().stream()
        .anyMatch(each -> ask(each.handler(), it -> it.hasDeadline(range), true));
  }

  /** Tells the handler of a collection that the collection was suspended or resumed. */
  public void leadershipChanged(Id collection) {
    of(collection)
        .ifPresent(handler -> guard(collection, handler::onLeadershipChanged, fault -> {}));
  }

  void leadershipChanged() {
    byKind.forEach((kind, each) -> guard(kind, each.handler()::onLeadershipChanged, fault -> {}));
  }

  /**
   * Runs code of the handler of a collection or a kind; reports whatever it throws, also to {@code
   * failed}.
   */
  // Justification for the broad catch: a defect in one feature must not stop the node.
  @SuppressWarnings("IllegalCatch")
  void guard(Object collection, Runnable action, Consumer<RuntimeException> failed) {
    try {
      action.run();
    } catch (Throwable thrown) {
      failed.accept(contain("the handler of collection " + collection, thrown));
    }
  }

  /**
   * Runs code of the replica on behalf of a handler. An {@link Error} in it may leave the log half
   * changed, so no guard contains that error. A handler that has used up the stack overflows before
   * the action begins.
   */
  // Justification for the broad catch: the error is rethrown.
  @SuppressWarnings("IllegalCatch")
  public void changeReplica(Runnable action) {
    requireStack(FRAMES_TO_CHANGE);
    try {
      action.run();
    } catch (Error error) {
      fatal = error;
      throw error;
    }
  }

  private RuntimeException contain(String where, Throwable thrown) {
    if (fatal != null) {
      throw fatal;
    }
    if (thrown instanceof StackOverflowError) {
      // A guard deep within the recursion could not finish the suspension, so an outer one does.
      requireStack(FRAMES_TO_SUSPEND);
    }
    RuntimeException fault =
        thrown instanceof RuntimeException exception ? exception : new ServiceError(thrown);
    world.contain(where, fault);
    return fault;
  }

  /** Throws a {@link StackOverflowError} unless the stack has room for some small frames. */
  private static void requireStack(int frames) {
    if (frames > 0) {
      requireStack(frames - 1);
    }
  }

  /** Wraps an {@link Error} of a replicated service's handler, to report it as an exception. */
  private static final class ServiceError extends RuntimeException {
    private static final long serialVersionUID = 1L;

    ServiceError(Throwable error) {
      super(error);
      setStackTrace(error.getStackTrace());
    }

    // Justification: operators need the name of the error, and not that of its wrapper.
    @SuppressWarnings("OverrideThrowableToString")
    @Override
    public String toString() {
      return String.valueOf(getCause());
    }
  }
}
