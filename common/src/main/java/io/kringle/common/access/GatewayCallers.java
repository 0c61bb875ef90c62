package io.kringle.common.access;

import io.kringle.common.FairShare;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Remembers which HTTP caller's access token is changing a resource, so that the node that stores
 * the resource can count it against that token's quota. The name of the resource is the link,
 * because a call passes through several threads and batches before it is sent. If two tokens change
 * one resource at the same time, the later one is charged for both.
 *
 * <p>Holds one entry for each resource of a request in progress. Thread-safe.
 */
public final class GatewayCallers {
  /** The resource of all broadcasts. */
  public static final String BROADCASTS = "broadcast";

  /** Invariant: no list is empty. Guarded by this. */
  private final Map<String, List<String>> tokens = new HashMap<>();

  /** Whether {@link #tokens} is empty, for readers that must not pay for the lock. */
  private volatile boolean isIdle = true;

  /** Used only in steps of the node. */
  private final Set<Runnable> ofStack = new HashSet<>();

  /** Returns the resource of a record. */
  public static String record(String key) {
    return "kv/" + key;
  }

  /** Returns the resource that a program changes for as long as it hosts a type of entity. */
  public static String hosting(String type) {
    return "entity-types/" + type;
  }

  /** Returns the resource of a topic. */
  public static String topic(String name) {
    return "topics/" + name;
  }

  /**
   * Runs an operation for a caller, and returns its result.
   *
   * @param resource as in the path of its routes, such as {@code queues/mail}
   */
  public <T> CompletionStage<T> run(
      Grant caller, String resource, Supplier<CompletionStage<T>> operation) {
    return run(caller, List.of(resource), operation);
  }

  /** Runs an operation that changes several resources. */
  public <T> CompletionStage<T> run(
      Grant caller, List<String> resources, Supplier<CompletionStage<T>> operation) {
    return run(caller.label(), resources, operation);
  }

  /** As above, for the token with a {@linkplain Grant#label label}. */
  public <T> CompletionStage<T> run(
      String token, List<String> resources, Supplier<CompletionStage<T>> operation) {
    if (token.equals(FairShare.ANONYMOUS)) {
      return operation.get();
    }
    Runnable end = begin(token, resources);
    boolean hasStarted = false;
    try {
      CompletionStage<T> result = operation.get();
      var _ = result.whenComplete((value, failure) -> end.run());
      hasStarted = true;
      return result;
    } finally {
      if (!hasStarted) {
        end.run();
      }
    }
  }

  /** As {@link #begin}, for a change by a protocol, which never ends if its stack fails. */
  public Runnable beginInStack(String token, String resource) {
    Runnable end = begin(token, List.of(resource));
    ofStack.add(end);
    return () -> {
      if (ofStack.remove(end)) {
        end.run();
      }
    };
  }

  /** Ends the changes of a stack that has been replaced. */
  public void stackReplaced() {
    ofStack.forEach(Runnable::run);
    ofStack.clear();
  }

  /** Notes that a token changes some resources, until the result is run once. */
  public Runnable begin(String token, List<String> resources) {
    if (token.equals(FairShare.ANONYMOUS)) {
      return () -> {};
    }
    resources.forEach(resource -> add(resource, token));
    return () -> resources.forEach(resource -> remove(resource, token));
  }

  private synchronized void add(String resource, String token) {
    tokens.computeIfAbsent(resource, none -> new ArrayList<>()).add(token);
    isIdle = false;
  }

  private synchronized void remove(String resource, String token) {
    tokens.computeIfPresent(
        resource, (same, all) -> all.remove(token) && all.isEmpty() ? null : all);
    isIdle = tokens.isEmpty();
  }

  /** Returns whether no token is changing anything. */
  public boolean isIdle() {
    return isIdle;
  }

  /** Returns the {@linkplain Grant#label label} of the token that is changing a resource. */
  public synchronized String tokenOf(String resource) {
    List<String> all = tokens.get(resource);
    return all == null ? FairShare.ANONYMOUS : all.getLast();
  }
}
