package io.kringle.spring.session;

import io.kringle.KringleException;
import io.kringle.KringleStore;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.session.SessionRepository;

/**
 * Keeps Spring Session's sessions in the replicated store, as records under {@code .session/} that
 * expire but are never evicted. Thread-safe. Finding, saving and deleting block, and throw {@link
 * KringleException} if the store fails.
 */
public final class KringleSessionRepository implements SessionRepository<KringleSession> {
  private final SessionRecords records;
  private final AttributeCodec codec;
  private final Duration timeout;

  /**
   * Creates a repository.
   *
   * @param namespace repositories with the same namespace share their sessions
   * @param timeout how long a new session lasts without a request, up to 100 years; negative for
   *     ever
   * @param allowedPackages the packages, with their subpackages, whose classes may be in a session,
   *     in addition to the value classes of the JDK and of Spring's web and security modules
   * @param loader loads the classes of attributes
   */
  public KringleSessionRepository(
      KringleStore store,
      String namespace,
      Duration timeout,
      List<String> allowedPackages,
      ClassLoader loader) {
    records = new SessionRecords(store, namespace);
    codec = new AttributeCodec(allowedPackages, loader);
    this.timeout = timeout;
  }

  @Override
  public KringleSession createSession() {
    Instant now = Instant.now();
    StoredSession empty = new StoredSession(now, now, timeout, Map.of());
    return new KringleSession(records, codec, SessionRecords.newId(), empty, true);
  }

  /**
   * Atomically merges the changes since the last save into the stored session. Does nothing if the
   * session has meanwhile expired, been deleted, or been given another id through another copy.
   *
   * @throws IllegalArgumentException if an attribute is not serializable or its class is not
   *     allowed
   * @throws KringleException of the kind {@code TOO_LARGE} if the session exceeds {@code
   *     kringle.store.max-value}. As with an invalid attribute, nothing was written
   */
  @Override
  public void save(KringleSession session) {
    session.save();
  }

  /** Returns null if the id is malformed or unknown, or if the session has expired. */
  @Override
  public @Nullable KringleSession findById(String id) {
    return records
        .find(id)
        .map(stored -> new KringleSession(records, codec, id, stored, false))
        .orElse(null);
  }

  @Override
  public void deleteById(String id) {
    records.delete(id);
  }
}
