package io.kringle.spring.session;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.KringleStore;
import io.kringle.Names;
import io.kringle.Update;
import io.kringle.WriteCondition;
import io.kringle.common.Sha256;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * Reads and writes the records of sessions. Only a fresh id is written unconditionally, so a
 * session that has ended never returns. When a write returns, the index lists the session for as
 * long as it can live. Thread-safe; all methods block.
 */
final class SessionRecords {
  private static final Pattern ID = Pattern.compile("[0-9a-f-]{36}");

  private final KringleStore store;
  private final String prefix;
  private final PrincipalIndex index;

  SessionRecords(KringleStore store, String namespace) {
    this.store = store;
    prefix = ".session/" + namespace + "/";
    index = new PrincipalIndex(store, prefix + "user/");
  }

  static String newId() {
    return UUID.randomUUID().toString();
  }

  Optional<StoredSession> find(String id) {
    return ID.matcher(id).matches() ? live(store.get(key(id)).await().value()) : Optional.empty();
  }

  Map<String, StoredSession> findByPrincipal(String principal) {
    Map<String, StoredSession> found = new HashMap<>();
    for (String id : index.idsOf(principal)) {
      find(id)
          .filter(session -> session.principal().equals(principal))
          .ifPresent(session -> found.put(id, session));
    }
    return found;
  }

  /** Returns the session to the one caller that has ended it. */
  Optional<StoredSession> delete(String id) {
    if (!ID.matcher(id).matches()) {
      return Optional.empty();
    }
    AtomicReference<Optional<StoredSession>> last = new AtomicReference<>(Optional.empty());
    store
        .update(
            key(id),
            value -> {
              last.set(live(value));
              return Update.delete();
            })
        .await();
    Optional<StoredSession> ended = Objects.requireNonNull(last.get());
    ended
        .map(StoredSession::principal)
        .filter(principal -> !principal.isEmpty())
        .ifPresent(principal -> index.remove(principal, id));
    return ended;
  }

  void create(String id, StoredSession session) {
    StoredSession indexed =
        session.needsIndexing() ? session.withIndexedUntil(extendIndex(id, session)) : session;
    awaitWrite(
        store.put(key(id), indexed.encode(), WriteCondition.NONE, indexed.timeToLive()),
        () -> Optional.of(indexed));
  }

  /** Applies a change to the latest state of a session, unless the session has ended. */
  void update(String id, UnaryOperator<StoredSession> change) {
    // Only the merged state tells the user and the timeout. If this fails, the next save repeats
    // it.
    write(id, change)
        .filter(StoredSession::needsIndexing)
        .ifPresent(
            saved -> {
              Instant until = extendIndex(id, saved);
              write(
                  id,
                  latest ->
                      latest.principal().equals(saved.principal())
                          ? latest.withIndexedUntil(until)
                          : latest);
            });
  }

  private Optional<StoredSession> write(String id, UnaryOperator<StoredSession> change) {
    AtomicReference<Optional<StoredSession>> last = new AtomicReference<>(Optional.empty());
    awaitWrite(
        store.update(
            key(id),
            value -> {
              Optional<StoredSession> changed = live(value).map(change);
              last.set(changed);
              return changed.map(SessionRecords::set).orElseGet(Update::none);
            }),
        last::get);
    return Objects.requireNonNull(last.get());
  }

  private Instant extendIndex(String id, StoredSession session) {
    Duration time = session.indexTime();
    Instant until = Instant.now().plus(time);
    index.extend(session.principal(), id, time);
    return until;
  }

  /**
   * Gives a session a fresh id, unless the session has ended. The old record goes first: a failure
   * in between ends the session, and never leaves it with two ids.
   */
  void move(String id, String freshId) {
    delete(id).ifPresent(session -> create(freshId, session.withIndexedUntil(Instant.EPOCH)));
  }

  /** The store may remove an expired record late, so the session's own times count too. */
  private static Optional<StoredSession> live(Optional<byte[]> value) {
    return value.flatMap(StoredSession::decode).filter(session -> !session.isExpired());
  }

  private static Update<byte[]> set(StoredSession session) {
    Update<byte[]> update = Update.set(session.encode());
    return session.timeToLive().map(update::withTimeToLive).orElseGet(update::withoutExpiry);
  }

  private static void awaitWrite(
      KringleFuture<?> write, Supplier<Optional<StoredSession>> written) {
    try {
      write.await();
    } catch (KringleException failure) {
      if (failure.kind() != KringleException.Kind.TOO_LARGE) {
        throw failure;
      }
      var largest =
          written.get().stream()
              .flatMap(session -> session.attributes().entrySet().stream())
              .max(Comparator.comparingInt(attribute -> attribute.getValue().length))
              .orElseThrow(() -> failure);
      throw new KringleException(
          failure.kind(),
          "the session is too large and was not saved; keep less in its largest attribute, %s (%d bytes): %s"
              .formatted(
                  Names.abbreviate(largest.getKey()),
                  largest.getValue().length,
                  failure.getMessage()),
          failure);
    }
  }

  /** Whoever knows an id is logged in, and keys appear in listings, logs and error messages. */
  private String key(String id) {
    return prefix + hash(id);
  }

  static String hash(String text) {
    return HexFormat.of().formatHex(Sha256.newDigest().digest(text.getBytes(UTF_8)));
  }
}
