package io.kringle.replication.service;

import io.kringle.common.Scheduler;
import io.kringle.ring.Message;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Tracks the requests that a replicated service has received for one collection and {@linkplain
 * OpenRequest not yet answered}.
 */
final class OpenRequests {
  /** The assumed heap of a request with its timer. Its leader bounds the bytes of all requests. */
  private static final int REQUEST_BYTES = 256;

  final Scheduler timers;
  final CollectionView items;
  final TokenCharges tokens;
  final Set<OpenRequest<?>> open = new LinkedHashSet<>();

  /** Invariant: no set is empty, and all requests in them are open. */
  private final Map<Object, Set<OpenRequest<?>>> held = new HashMap<>();

  OpenRequests(Scheduler timers, CollectionView items, TokenCharges tokens) {
    this.tokens = tokens;
    this.timers = timers;
    this.items = items;
  }

  <R extends Message> void serve(Consumer<Message> answer, Consumer<OpenRequest<R>> handler) {
    OpenRequest<R> request = new OpenRequest<>(this, answer);
    open.add(request);
    handler.accept(request);
    request.ensureTimeout();
  }

  void hold(Object key, OpenRequest<?> request) {
    held.computeIfAbsent(key, none -> new LinkedHashSet<>()).add(request);
  }

  void release(Object key, OpenRequest<?> request) {
    Set<OpenRequest<?>> requests = held.get(key);
    if (requests != null && requests.remove(request) && requests.isEmpty()) {
      held.remove(key);
    }
  }

  boolean isAwaited(Object key) {
    return held.containsKey(key);
  }

  void wake(Object key) {
    List.copyOf(held.getOrDefault(key, Collections.emptySet())).forEach(OpenRequest::wake);
  }

  long heapBytes() {
    return (long) REQUEST_BYTES * open.size();
  }

  void end() {
    List.copyOf(open).forEach(OpenRequest::dismiss);
  }
}
