package io.kringle.spring.session;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.KringleStore;
import io.kringle.Names;
import io.kringle.Update;
import io.kringle.WriteCondition;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * Reads and writes the records of sessions. Only a fresh id is written unconditionally, so a
 * session that has ended never returns. Thread-safe; all methods block.
 */
final class SessionRecords {
  private static final Pattern ID = Pattern.compile("[0-9a-f-]{36}");

  private final KringleStore store;
  private final String prefix;

  SessionRecords(KringleStore store, String namespace) {
    this.store = store;
    prefix = ".session/" + namespace + "/";
  }

  static String newId() {
    return UUID.randomUUID().toString();
  }

  Optional<StoredSession> find(String id) {
    return ID.matcher(id).matches() ? live(store.get(key(id)).await().value()) : Optional.empty();
  }

  void delete(String id) {
    if (ID.matcher(id).matches()) {
      store.delete(key(id)).await();
    }
  }

  void create(String id, StoredSession session) {
    awaitWrite(
        store.put(key(id), session.encode(), WriteCondition.NONE, session.timeToLive()),
        () -> Optional.of(session));
  }

  /** Applies a change to the latest state of a session, unless the session has ended. */
  void update(String id, UnaryOperator<StoredSession> change) {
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
  }

  /**
   * Gives a session a fresh id, unless the session has ended. The old record goes first: a failure
   * in between ends the session, and never leaves it with two ids.
   */
  void move(String id, String freshId) {
    AtomicReference<Optional<StoredSession>> last = new AtomicReference<>(Optional.empty());
    store
        .update(
            key(id),
            value -> {
              last.set(live(value));
              return Update.delete();
            })
        .await();
    Objects.requireNonNull(last.get()).ifPresent(session -> create(freshId, session));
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
    try {
      byte[] hash = MessageDigest.getInstance("SHA-256").digest(id.getBytes(UTF_8));
      return prefix + HexFormat.of().formatHex(hash);
    } catch (NoSuchAlgorithmException impossible) {
      throw new AssertionError(impossible);
    }
  }
}
