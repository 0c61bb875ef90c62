package io.kringle.webrtc;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.kringle.KringleStore;
import io.kringle.Names;
import io.kringle.StoreEntry;
import io.kringle.WriteCondition;
import io.kringle.WriteResult;
import io.kringle.http.model.HttpJson;
import io.kringle.http.route.ProblemException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Maps the peer ids of browsers to their current sessions, in records that no HTTP client can read
 * or write. Every write is conditional, so that a delayed one cannot undo a newer registration.
 */
record SessionDirectory(KringleStore store) {
  /** The time to live of a session's record. */
  static final Duration LIFETIME = Duration.ofMinutes(1);

  private static final String PREFIX = Names.INTERNAL + "webrtc/";

  CompletionStage<Optional<SessionAddress>> find(String peer) {
    return store.get(PREFIX + peer).thenApply(SessionDirectory::address);
  }

  /** Makes a session the current one of a peer, and returns the session that it supersedes. */
  CompletionStage<Optional<SessionAddress>> claim(String peer, SessionAddress session) {
    return store
        .get(PREFIX + peer)
        .thenCompose(entry ->
            replace(entry, session)
                .thenApply(result -> {
                  if (!result.written()) {
                    throw new ProblemException(
                        503, "this peer's registration has just changed; register again");
                  }
                  return address(entry);
                }));
  }

  /** Extends the lifetime of a session's record; false if another session has superseded it. */
  CompletionStage<Boolean> renew(String peer, SessionAddress session) {
    return store
        .get(PREFIX + peer)
        .thenCompose(entry ->
            address(entry).orElse(session).equals(session)
                ? replace(entry, session).thenApply(result -> true)
                : completedFuture(false));
  }

  /** Removes a session's record in the background. If that fails, the record expires. */
  void release(String peer, SessionAddress session) {
    store
        .get(PREFIX + peer)
        .thenAccept(entry -> {
          if (address(entry).equals(Optional.of(session))) {
            store.deleteIfVersion(entry.key(), entry.version());
          }
        });
  }

  private CompletionStage<WriteResult> replace(StoreEntry entry, SessionAddress session) {
    WriteCondition unchanged =
        entry.isPresent() ? WriteCondition.version(entry.version()) : WriteCondition.ABSENT;
    return store.put(entry.key(), HttpJson.write(session), unchanged, Optional.of(LIFETIME));
  }

  private static Optional<SessionAddress> address(StoreEntry entry) {
    try {
      return entry.isPresent()
          ? Optional.of(HttpJson.read(entry.value().orElseThrow(), SessionAddress.class))
          : Optional.empty();
    } catch (IOException e) {
      throw new UncheckedIOException("the record " + entry.key() + " is malformed", e);
    }
  }
}
