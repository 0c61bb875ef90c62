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
import java.time.InstantSource;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * Reads and writes HTTP sessions as records of the replicated store. Only a fresh id is written
 * unconditionally, so a session that has ended never returns. When a write returns, the index lists
 * the session for as long as it can live. Thread-safe; all methods block.
 */
final class SessionRecords {
  private static final Duration MIN_CLOCK_ERROR = Duration.ofSeconds(2);
  private static final Pattern ID = Pattern.compile("[0-9a-f-]{36}");
  private static final Pattern HASH = Pattern.compile("[0-9a-f]{64}");

  /** Starts the record of an old id, which holds the hash of the next id and grants no access. */
  private static final char POINTER = '>';

  private static final Duration POINTER_LIFETIME = Duration.ofHours(1);

  private final KringleStore store;
  private final InstantSource clock;
  private final String prefix;
  private final PrincipalIndex index;

  SessionRecords(KringleStore store, InstantSource clock, String namespace) {
    this.clock = clock;
    this.store = store;
    prefix = Names.SESSIONS + namespace + "/";
    index = new PrincipalIndex(store, prefix + "user/");
  }

  Instant now() {
    return clock.instant();
  }

  /** Converts a time that Spring has read from the system clock, in case that clock is wrong. */
  Instant fromSystemClock(Instant time) {
    Duration error = Duration.between(Instant.now(), now());
    return error.abs().compareTo(MIN_CLOCK_ERROR) < 0 ? time : time.plus(error);
  }

  static String newId() {
    return UUID.randomUUID().toString();
  }

  Optional<StoredSession> find(String id) {
    return ID.matcher(id).matches() ? live(read(hash(id))) : Optional.empty();
  }

  private Optional<byte[]> read(String hash) {
    return store.get(prefix + hash).await().value();
  }

  /** Lists a session under its old id only while the index does not show its new one. */
  Map<String, StoredSession> findByPrincipal(String principal) {
    Map<String, StoredSession> found = new HashMap<>();
    Set<String> visited = new HashSet<>();
    Map<String, String> moved = new HashMap<>();
    for (String id : index.idsOf(principal)) {
      Optional<byte[]> value = read(hash(id));
      visited.add(hash(id));
      live(value).ifPresent(session -> found.put(id, session));
      successor(value).ifPresent(next -> moved.put(id, next));
    }
    moved.forEach((id, first) -> {
      Optional<String> next = Optional.of(first);
      while (next.isPresent() && visited.add(next.get())) {
        Optional<byte[]> value = read(next.get());
        live(value).ifPresent(session -> found.put(id, session));
        next = successor(value);
      }
    });
    found.values().removeIf(session -> !session.principal().equals(principal));
    return found;
  }

  /** Ends a session, also if it has a new id. Returns it to the one caller that has ended it. */
  Optional<StoredSession> delete(String id) {
    Set<String> visited = new HashSet<>();
    Optional<String> next = ID.matcher(id).matches() ? Optional.of(hash(id)) : Optional.empty();
    while (next.isPresent() && visited.add(next.get())) {
      String hash = next.get();
      Optional<byte[]> last =
          replace(hash, value -> successor(value).isPresent() ? Update.none() : Update.delete());
      next = successor(last);
      if (next.isEmpty()) {
        principalOf(live(last)).ifPresent(principal -> index.remove(principal, hash));
        return live(last);
      }
    }
    return Optional.empty();
  }

  /** Updates a record, and returns the value on which the final decision was made. */
  private Optional<byte[]> replace(String hash, Function<Optional<byte[]>, Update<byte[]>> change) {
    AtomicReference<Optional<byte[]>> last = new AtomicReference<>(Optional.empty());
    store
        .update(
            prefix + hash,
            value -> {
              last.set(value);
              return change.apply(value);
            })
        .await();
    return Objects.requireNonNull(last.get());
  }

  void create(String id, StoredSession session) {
    put(id, session.needsIndexing() ? session.withIndexedUntil(extendIndex(id, session)) : session);
  }

  private void put(String id, StoredSession session) {
    awaitWrite(
        store.put(key(id), session.encode(), WriteCondition.NONE, session.timeToLive()),
        () -> Optional.of(session));
  }

  /**
   * Applies a change to the latest state of a session, unless the session has ended.
   *
   * @return false if the session lives on under a new id, without the change
   */
  boolean update(String id, UnaryOperator<StoredSession> change) {
    Written written = write(id, change);
    // Only the merged state tells the user and the timeout. If this fails, the next save repeats
    // it.
    written
        .session()
        .filter(StoredSession::needsIndexing)
        .ifPresent(saved -> {
          Instant until = extendIndex(id, saved);
          write(
              id,
              latest ->
                  latest.principal().equals(saved.principal())
                      ? latest.withIndexedUntil(until)
                      : latest);
        });
    return !written.hasNewId();
  }

  /** The session is empty if it has ended, or has a new id. */
  private record Written(Optional<StoredSession> session, boolean hasNewId) {}

  private Written write(String id, UnaryOperator<StoredSession> change) {
    AtomicReference<Written> last = new AtomicReference<>(new Written(Optional.empty(), false));
    awaitWrite(
        store.update(
            key(id),
            value -> {
              Optional<StoredSession> changed = live(value).map(change);
              last.set(new Written(changed, successor(value).isPresent()));
              return changed.map(SessionRecords::set).orElseGet(Update::none);
            }),
        () -> Objects.requireNonNull(last.get()).session());
    return Objects.requireNonNull(last.get());
  }

  private Instant extendIndex(String id, StoredSession session) {
    Duration time = session.indexTime();
    Instant until = now().plus(time);
    index.extend(session.principal(), id, time, until);
    return until;
  }

  /**
   * Gives a session a fresh id. The copy is written first, and nobody knows its id until a pointer
   * to it has replaced the old record. So the session never has two ids, and a concurrent deletion
   * either prevents the move or follows the pointer.
   *
   * @return the user of the moved session, for {@link #reindex}
   * @throws IllegalStateException if the session has ended, or has a new id already
   */
  Optional<String> move(String id, String freshId) {
    byte[] pointer = (POINTER + hash(freshId)).getBytes(UTF_8);
    AtomicBoolean isCopied = new AtomicBoolean();
    Optional<byte[]> last =
        replace(
            hash(id),
            value -> {
              Optional<StoredSession> session = live(value);
              if (session.isEmpty()) {
                return Update.none();
              }
              isCopied.set(true);
              put(freshId, session.get().withIndexedUntil(Instant.EPOCH));
              return Update.set(pointer).withTimeToLive(POINTER_LIFETIME);
            });
    Optional<StoredSession> moved = live(last);
    if (moved.isEmpty()) {
      if (isCopied.get()) {
        delete(freshId);
      }
      throw new IllegalStateException(
          "cannot change the id of the session, because it has ended or another request has given"
              + " it a new id; repeat the request");
    }
    return principalOf(moved);
  }

  /** Lists a moved session under its fresh id. */
  void reindex(String principal, String id, String freshId) {
    update(freshId, UnaryOperator.identity());
    // A scan in progress may have passed the new entry, and then needs the old one.
    index.expire(principal, id, Duration.ofMinutes(1));
  }

  private static Optional<String> principalOf(Optional<StoredSession> session) {
    return session.map(StoredSession::principal).filter(principal -> !principal.isEmpty());
  }

  /** Returns the hash of the next id if the value is a pointer. */
  private static Optional<String> successor(Optional<byte[]> value) {
    return value
        .filter(bytes -> bytes.length > 0 && bytes[0] == POINTER)
        .map(bytes -> new String(bytes, 1, bytes.length - 1, UTF_8))
        .filter(HASH.asMatchPredicate());
  }

  /** The store may remove an expired record late, so the session's own times count too. */
  private Optional<StoredSession> live(Optional<byte[]> value) {
    return value.flatMap(StoredSession::decode).filter(session -> !session.isExpired(now()));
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
