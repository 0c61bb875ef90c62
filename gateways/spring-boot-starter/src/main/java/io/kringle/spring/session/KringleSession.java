package io.kringle.spring.session;

import io.kringle.KringleException;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.session.FindByIndexNameSessionRepository;
import org.springframework.session.PrincipalNameIndexResolver;
import org.springframework.session.Session;

/**
 * One request's copy of a session, which remembers what the request has changed. An attribute that
 * cannot be deserialized is absent. Thread-safe, because an asynchronous request has several
 * threads.
 */
public final class KringleSession implements Session {
  private static final PrincipalNameIndexResolver<Session> PRINCIPALS =
      new PrincipalNameIndexResolver<>();

  /** The attributes in which {@link #PRINCIPALS} looks for the user. */
  private static final Set<String> PRINCIPAL_ATTRIBUTES =
      Set.of(FindByIndexNameSessionRepository.PRINCIPAL_NAME_INDEX_NAME, "SPRING_SECURITY_CONTEXT");

  /**
   * Spring stores the destroy method of a session-scoped bean under this prefix. It holds parts of
   * the bean factory, which are unsafe to deserialize, and no instance would run it on expiry.
   */
  private static final String DESTRUCTION_CALLBACK =
      "org.springframework.web.context.request.ServletRequestAttributes.DESTRUCTION_CALLBACK.";

  /**
   * The attribute through which {@link SessionRequest} reaches the copy behind Spring's wrapper.
   */
  static final String SELF = KringleSession.class.getName();

  /** A shorter request keeps the time of its start, which saves a second write. */
  private static final Duration ACCESS_PRECISION = Duration.ofMillis(250);

  private final SessionRecords records;
  private final AttributeCodec codec;

  /** Guards all that follows. */
  private final Lock lock = new ReentrantLock();

  /** The attributes that were read or changed; empty if removed or unreadable. */
  private final Map<String, Optional<Object>> values = new HashMap<>();

  /** The state of each object when it was read or saved, which reveals changes made in place. */
  private final Map<String, byte[]> snapshots = new HashMap<>();

  private final Set<String> changedNames = new HashSet<>();
  private String id;

  /** Holds the current times, and the attributes as they were loaded. */
  private StoredSession state;

  /** Holds the times as this copy has last read or written them. */
  private StoredSession written;

  private boolean writesThrough;
  private boolean isNew;
  private boolean isAccessChanged;
  private boolean isTimeoutChanged;

  KringleSession(
      SessionRecords records, AttributeCodec codec, String id, StoredSession state, boolean isNew) {
    this.records = records;
    this.codec = codec;
    this.id = id;
    this.state = state;
    written = state;
    this.isNew = isNew;
  }

  @Override
  public String getId() {
    return locked(() -> id);
  }

  /**
   * Changes the id in the store at once, and blocks for that. If the change waited for the next
   * save, invalidating the session before then would leave the old id valid.
   *
   * @throws KringleException if the store fails; the session may have ended only if the outcome of
   *     the write is unknown
   * @throws IllegalStateException if the session has ended, or another copy has changed its id
   */
  @Override
  public String changeSessionId() {
    String freshId = SessionRecords.newId();
    write(() -> {
      String oldId = id;
      Optional<String> principal = isNew ? Optional.empty() : records.move(oldId, freshId);
      id = freshId;
      principal.ifPresent(name -> records.reindex(name, oldId, freshId));
    });
    return freshId;
  }

  // Justification: the interface leaves the type to the caller.
  @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
  @Override
  public <T> @Nullable T getAttribute(String name) {
    return (T) (name.equals(SELF) ? this : locked(() -> value(name)).orElse(null));
  }

  @Override
  public Set<String> getAttributeNames() {
    return locked(() -> {
      Set<String> names = new HashSet<>(state.attributes().keySet());
      names.addAll(values.keySet());
      names.removeIf(name -> value(name).isEmpty());
      return names;
    });
  }

  // Justification: an equal object would not do; it must be the same one.
  @SuppressWarnings("ReferenceEquality")
  @Override
  public void setAttribute(String name, @Nullable Object value) {
    write(() -> {
      Optional<Object> held = values.put(name, Optional.ofNullable(value));
      // Spring sets each session-scoped bean again after the response. Writing an unchanged
      // one would undo what the user's next request has done.
      if (value == null || held == null || held.orElse(null) != value) {
        changedNames.add(name);
      }
      saveIfWritingThrough();
    });
  }

  @Override
  public void removeAttribute(String name) {
    setAttribute(name, null);
  }

  @Override
  public Instant getCreationTime() {
    return locked(() -> state.created());
  }

  @Override
  public Instant getLastAccessedTime() {
    return locked(() -> state.accessed());
  }

  /**
   * Records an access. If less than half of the timeout is left, writes it at once and blocks for
   * that, because the session could otherwise expire before the request saves it.
   *
   * @throws KringleException if the store fails
   */
  @Override
  public void setLastAccessedTime(Instant time) {
    touch(records.fromSystemClock(time));
  }

  private void touch(Instant time) {
    write(() -> {
      boolean isUrgent = !isNew && written.expiresSoonAfter(time);
      if (isUrgent) {
        records.update(
            id, new Changes(time, Optional.empty(), Map.of(), Optional.empty())::applyTo);
        written = written.withTimes(time, written.timeout());
      }
      state = state.withTimes(time, state.timeout());
      isAccessChanged = !isUrgent;
    });
  }

  @Override
  public Duration getMaxInactiveInterval() {
    return locked(() -> state.timeout());
  }

  @Override
  public void setMaxInactiveInterval(Duration timeout) {
    write(() -> {
      state = state.withTimes(state.accessed(), timeout);
      isTimeoutChanged = true;
      saveIfWritingThrough();
    });
  }

  @Override
  public boolean isExpired() {
    return locked(() -> state.isExpired(records.now()));
  }

  /** Records that a request still uses the session. Skips a copy that another thread is writing. */
  void keepAlive() {
    if (lock.tryLock()) {
      try {
        Instant now = records.now();
        if (now.isAfter(state.accessed().plus(ACCESS_PRECISION))) {
          touch(now);
        }
      } finally {
        lock.unlock();
      }
    }
  }

  /** Makes each later change save itself, because Spring may not save this copy again. */
  void writeThrough() {
    write(() -> writesThrough = true);
  }

  /** Never creates the session, because the request may have invalidated it. */
  void saveIfWritingThrough() {
    write(() -> {
      if (writesThrough && !isNew) {
        save();
      }
    });
  }

  /** Returns whether this save has created the session. */
  boolean save() {
    return locked(() -> {
      try {
        return writeChanges();
      } catch (IllegalArgumentException | IllegalStateException invalid) {
        discardAttributeChanges();
        throw invalid;
      } catch (KringleException failure) {
        if (failure.kind() == KringleException.Kind.TOO_LARGE) {
          discardAttributeChanges();
        }
        throw failure;
      }
    });
  }

  /** Lets later saves succeed, such as that for the error page. */
  private void discardAttributeChanges() {
    if (!isNew) {
      values.clear();
      snapshots.clear();
      changedNames.clear();
    }
  }

  private boolean writeChanges() {
    Map<String, Optional<byte[]>> changed = changedAttributes();
    Changes changes =
        new Changes(
            state.accessed(),
            isTimeoutChanged ? Optional.of(state.timeout()) : Optional.empty(),
            changed,
            changed.keySet().stream().anyMatch(PRINCIPAL_ATTRIBUTES::contains)
                ? Optional.of(Objects.requireNonNullElse(PRINCIPALS.resolveIndexValueFor(this), ""))
                : Optional.empty());
    boolean creates = isNew;
    if (creates) {
      records.create(id, changes.applyTo(state));
    } else if (isAccessChanged || isTimeoutChanged || !changed.isEmpty()) {
      boolean hasSameId = records.update(id, changes::applyTo);
      if (!hasSameId && (isTimeoutChanged || !changed.isEmpty())) {
        // Following the new id would allow session fixation.
        isTimeoutChanged = false;
        throw new IllegalStateException(
            "the changes to the session were not saved, because another request has given it a new"
                + " id; repeat the request");
      }
    }
    // Spring saves a session several times in one request.
    changed.forEach((name, bytes) -> snapshots.compute(name, (same, old) -> bytes.orElse(null)));
    changedNames.clear();
    written = state;
    isNew = false;
    isAccessChanged = false;
    isTimeoutChanged = false;
    return creates;
  }

  private Map<String, Optional<byte[]>> changedAttributes() {
    Map<String, Optional<byte[]>> changed = new HashMap<>();
    values.forEach((name, value) -> {
      if (!name.startsWith(DESTRUCTION_CALLBACK)
          && (changedNames.contains(name)
              || value
                  .filter(
                      held -> !Arrays.equals(AttributeCodec.snapshot(held), snapshots.get(name)))
                  .isPresent())) {
        changed.put(name, value.map(held -> codec.encode(name, held)));
      }
    });
    return changed;
  }

  private Optional<Object> value(String name) {
    byte[] stored = state.attributes().get(name);
    if (stored != null && !values.containsKey(name)) {
      Optional<Object> value = codec.decode(name, stored);
      values.put(name, value);
      // The stored bytes would not do: an equal copy of a hash table can serialize differently.
      value.ifPresent(held -> snapshots.put(name, AttributeCodec.snapshot(held)));
    }
    return values.getOrDefault(name, Optional.empty());
  }

  private <T> T locked(Supplier<T> action) {
    lock.lock();
    try {
      return action.get();
    } finally {
      lock.unlock();
    }
  }

  private void write(Runnable action) {
    lock.lock();
    try {
      action.run();
    } finally {
      lock.unlock();
    }
  }

  /** What one save writes. An empty attribute is removed. */
  private record Changes(
      Instant accessed,
      Optional<Duration> timeout,
      Map<String, Optional<byte[]>> attributes,
      Optional<String> principal) {

    StoredSession applyTo(StoredSession latest) {
      Map<String, byte[]> merged = new HashMap<>(latest.attributes());
      attributes.forEach((name, value) -> merged.compute(name, (same, old) -> value.orElse(null)));
      return latest
          .withTimes(
              accessed.isAfter(latest.accessed()) ? accessed : latest.accessed(),
              timeout.orElse(latest.timeout()))
          .withAttributes(merged, principal.orElse(latest.principal()));
    }
  }
}
