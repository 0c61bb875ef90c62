package io.kringle.spring.session;

import io.kringle.KringleException;
import io.kringle.KringleStore;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ApplicationEventPublisherAware;
import org.springframework.session.FindByIndexNameSessionRepository;
import org.springframework.session.events.SessionCreatedEvent;
import org.springframework.session.events.SessionDeletedEvent;

/**
 * Keeps Spring Session's sessions in the replicated store, as records under {@code .session/} that
 * expire but are never evicted. Thread-safe. Finding, saving and deleting block, and throw {@link
 * KringleException} if the store fails.
 */
public final class KringleSessionRepository
    implements FindByIndexNameSessionRepository<KringleSession>, ApplicationEventPublisherAware {
  private final SessionRecords records;
  private final AttributeCodec codec;
  private final Duration timeout;
  private volatile ApplicationEventPublisher events = event -> {};

  /**
   * Creates a repository.
   *
   * @param clock the time of day by which sessions expire, such as that of the node
   * @param namespace repositories with the same namespace share their sessions
   * @param timeout how long a new session lasts without a request, up to 100 years; zero or
   *     negative for ever
   * @param allowedPackages the packages, with their subpackages, whose classes may be in a session,
   *     in addition to the value classes of the JDK and of Spring's web and security modules
   * @param loader loads the classes of attributes
   */
  public KringleSessionRepository(
      KringleStore store,
      InstantSource clock,
      String namespace,
      Duration timeout,
      List<String> allowedPackages,
      ClassLoader loader) {
    records = new SessionRecords(store, clock, namespace);
    codec = new AttributeCodec(allowedPackages, loader);
    this.timeout = timeout;
  }

  /** Sets the receiver of an event for each session that this repository creates or deletes. */
  @Override
  public void setApplicationEventPublisher(ApplicationEventPublisher publisher) {
    events = publisher;
  }

  @Override
  public KringleSession createSession() {
    Instant now = records.now();
    StoredSession empty = new StoredSession(now, now, timeout, Map.of(), "", Instant.EPOCH);
    return new KringleSession(records, codec, SessionRecords.newId(), empty, true);
  }

  /**
   * Atomically merges the changes since the last save into the stored session. Does nothing if the
   * session has meanwhile expired or been deleted.
   *
   * @throws IllegalStateException if this copy has changed an attribute or the timeout, but another
   *     copy has given the session a new id. This copy has then discarded its changes
   * @throws IllegalArgumentException if an attribute is not serializable or its class is not
   *     allowed
   * @throws KringleException of the kind {@code TOO_LARGE} if the session exceeds {@code
   *     kringle.store.max-value}. As with an invalid attribute, nothing was written, and the copy
   *     of a stored session has discarded its changes to attributes
   */
  @Override
  public void save(KringleSession session) {
    if (session.save()) {
      events.publishEvent(new SessionCreatedEvent(this, session));
    }
  }

  /** Returns null if the id is malformed or unknown, or if the session has expired. */
  @Override
  public @Nullable KringleSession findById(String id) {
    return records.find(id).map(stored -> copyOf(id, stored)).orElse(null);
  }

  /** Returns the live sessions of a user by their ids; none for another index than the user's. */
  @Override
  public Map<String, KringleSession> findByIndexNameAndIndexValue(String index, String value) {
    Map<String, KringleSession> found = new HashMap<>();
    if (PRINCIPAL_NAME_INDEX_NAME.equals(index)) {
      records.findByPrincipal(value).forEach((id, stored) -> found.put(id, copyOf(id, stored)));
    }
    return found;
  }

  private KringleSession copyOf(String id, StoredSession stored) {
    return new KringleSession(records, codec, id, stored, false);
  }

  /** Ends a session, also if it has been given another id within the last hour. */
  @Override
  public void deleteById(String id) {
    records
        .delete(id)
        .ifPresent(ended -> events.publishEvent(new SessionDeletedEvent(this, copyOf(id, ended))));
  }
}
