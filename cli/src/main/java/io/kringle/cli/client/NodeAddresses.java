package io.kringle.cli.client;

import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpConnectTimeoutException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

/**
 * Selects which of the {@code --node} addresses the CLI uses, and switches to another when it
 * fails. Thread-safe.
 */
final class NodeAddresses {
  private final List<URI> all;
  private final AtomicReference<URI> selected;

  NodeAddresses(List<URI> addresses) {
    all = addresses.stream().distinct().toList();
    selected = new AtomicReference<>(all.get(0));
  }

  List<URI> all() {
    return all;
  }

  URI selected() {
    return Objects.requireNonNull(selected.get());
  }

  /** Returns the address after another one, and selects it unless the selection has moved on. */
  URI skip(URI failed) {
    URI next = all.get((all.indexOf(failed) + 1) % all.size());
    selected.compareAndSet(failed, next);
    return next;
  }

  /** Whether no connection was established, so that the request cannot have had an effect. */
  static boolean isUnsent(Throwable failure) {
    return Stream.of(failure, failure.getCause())
        .anyMatch(
            each ->
                each instanceof ConnectException || each instanceof HttpConnectTimeoutException);
  }
}
