package io.kringle.spring.session;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.session.Session;

/**
 * One request's copy of a session, which remembers what the request has changed. An attribute that
 * cannot be deserialized is absent. Thread-safe, because an asynchronous request has several
 * threads.
 */
public final class KringleSession implements Session {
  private final SessionRecords records;
  private final AttributeCodec codec;

  /** Guards all that follows. A monitor would pin a virtual thread while it waits for the store. */
  private final Lock lock = new ReentrantLock();

  /** The attributes that were read or changed; empty if removed or unreadable. */
  private final Map<String, Optional<Object>> values = new HashMap<>();

  private final Set<String> changedNames = new HashSet<>();
  private String id;

  /** Holds the current times, and the attributes as they were loaded. */
  private StoredSession state;

  private boolean isNew;
  private boolean isAccessChanged;
  private boolean isTimeoutChanged;

  KringleSession(
      SessionRecords records, AttributeCodec codec, String id, StoredSession state, boolean isNew) {
    this.records = records;
    this.codec = codec;
    this.id = id;
    this.state = state;
    this.isNew = isNew;
  }

  @Override
  public String getId() {
    return read(() -> id);
  }

  /**
   * Changes the id in the store at once, and blocks for that. If the change waited for the next
   * save, invalidating the session before then would leave the old id valid.
   *
   * @throws io.kringle.KringleException if the store fails; the session may then have ended
   */
  @Override
  public String changeSessionId() {
    String freshId = SessionRecords.newId();
    write(
        () -> {
          if (!isNew) {
            records.move(id, freshId);
          }
          id = freshId;
        });
    return freshId;
  }

  // Justification: the interface leaves the type to the caller.
  @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
  @Override
  public <T> @Nullable T getAttribute(String name) {
    return (T) read(() -> value(name)).orElse(null);
  }

  @Override
  public Set<String> getAttributeNames() {
    return read(
        () -> {
          Set<String> names = new HashSet<>(state.attributes().keySet());
          names.addAll(values.keySet());
          names.removeIf(name -> value(name).isEmpty());
          return names;
        });
  }

  @Override
  public void setAttribute(String name, @Nullable Object value) {
    write(
        () -> {
          values.put(name, Optional.ofNullable(value));
          changedNames.add(name);
        });
  }

  @Override
  public void removeAttribute(String name) {
    setAttribute(name, null);
  }

  @Override
  public Instant getCreationTime() {
    return read(() -> state.created());
  }

  @Override
  public Instant getLastAccessedTime() {
    return read(() -> state.accessed());
  }

  @Override
  public void setLastAccessedTime(Instant time) {
    write(
        () -> {
          state = new StoredSession(state.created(), time, state.timeout(), state.attributes());
          isAccessChanged = true;
        });
  }

  @Override
  public Duration getMaxInactiveInterval() {
    return read(() -> state.timeout());
  }

  @Override
  public void setMaxInactiveInterval(Duration timeout) {
    write(
        () -> {
          state = new StoredSession(state.created(), state.accessed(), timeout, state.attributes());
          isTimeoutChanged = true;
        });
  }

  @Override
  public boolean isExpired() {
    return read(() -> state.isExpired());
  }

  void save() {
    write(
        () -> {
          Map<String, Optional<byte[]>> changed = new HashMap<>();
          for (String name : changedNames) {
            changed.put(name, value(name).map(value -> codec.encode(name, value)));
          }
          Changes changes =
              new Changes(
                  state.accessed(),
                  isTimeoutChanged ? Optional.of(state.timeout()) : Optional.empty(),
                  changed);
          if (isNew) {
            records.create(id, changes.applyTo(state));
          } else if (isAccessChanged || isTimeoutChanged || !changed.isEmpty()) {
            records.update(id, changes::applyTo);
          }
          // Spring saves a session several times in one request.
          changedNames.clear();
          isNew = false;
          isAccessChanged = false;
          isTimeoutChanged = false;
        });
  }

  private Optional<Object> value(String name) {
    byte[] stored = state.attributes().get(name);
    return stored == null
        ? values.getOrDefault(name, Optional.empty())
        : values.computeIfAbsent(name, unused -> codec.decode(name, stored));
  }

  private <T> T read(Supplier<T> action) {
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
      Instant accessed, Optional<Duration> timeout, Map<String, Optional<byte[]>> attributes) {

    StoredSession applyTo(StoredSession latest) {
      Map<String, byte[]> merged = new HashMap<>(latest.attributes());
      attributes.forEach((name, value) -> merged.compute(name, (same, old) -> value.orElse(null)));
      return new StoredSession(
          latest.created(),
          accessed.isAfter(latest.accessed()) ? accessed : latest.accessed(),
          timeout.orElse(latest.timeout()),
          merged);
    }
  }
}
