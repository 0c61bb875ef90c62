package io.kringle.spring.session;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The stored form of an HTTP session. Attributes stay serialized, so that an instance preserves
 * those that it cannot read. The id is a secret, and is not part of the value.
 *
 * @param timeout zero or negative if the session never expires
 * @param principal the name of the user; empty if nobody has logged in
 * @param indexedUntil the {@link PrincipalIndex} lists the session at least until then
 */
record StoredSession(
    Instant created,
    Instant accessed,
    Duration timeout,
    Map<String, byte[]> attributes,
    String principal,
    Instant indexedUntil) {
  private static final int FORMAT = 1;
  private static final Duration MIN_TIMEOUT = Duration.ofMillis(1);
  private static final Duration MAX_TIMEOUT = Duration.ofDays(36_500);

  StoredSession {
    if (timeout.isNegative()) {
      timeout = Duration.ofSeconds(-1);
    } else if (timeout.compareTo(MAX_TIMEOUT) > 0) {
      timeout = MAX_TIMEOUT;
    } else if (!timeout.isZero() && timeout.compareTo(MIN_TIMEOUT) < 0) {
      timeout = MIN_TIMEOUT;
    }
    attributes = Map.copyOf(attributes);
  }

  StoredSession withTimes(Instant newAccessed, Duration newTimeout) {
    return new StoredSession(created, newAccessed, newTimeout, attributes, principal, indexedUntil);
  }

  StoredSession withAttributes(Map<String, byte[]> newAttributes, String newPrincipal) {
    Instant until = newPrincipal.equals(principal) ? indexedUntil : Instant.EPOCH;
    return new StoredSession(created, accessed, timeout, newAttributes, newPrincipal, until);
  }

  StoredSession withIndexedUntil(Instant until) {
    return new StoredSession(created, accessed, timeout, attributes, principal, until);
  }

  /** Returns whether the session has a user, and could outlive its entry in the index. */
  boolean needsIndexing() {
    return !principal.isEmpty() && indexedUntil.isBefore(accessed.plus(indexTime().dividedBy(2)));
  }

  /** Returns twice the timeout, so that a session in use extends its entry once per timeout. */
  Duration indexTime() {
    return timeToLive()
        .map(time -> time.multipliedBy(2))
        .filter(time -> time.compareTo(MAX_TIMEOUT) < 0)
        .orElse(MAX_TIMEOUT);
  }

  boolean isExpired(Instant now) {
    return timeToLive().filter(time -> !now.isBefore(accessed.plus(time))).isPresent();
  }

  /** Returns whether less than half of the timeout is left at the given time. */
  boolean expiresSoonAfter(Instant time) {
    return timeToLive().filter(all -> time.isAfter(accessed.plus(all.dividedBy(2)))).isPresent();
  }

  Optional<Duration> timeToLive() {
    return timeout.isNegative() || timeout.isZero() ? Optional.empty() : Optional.of(timeout);
  }

  byte[] encode() {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (DataOutputStream out = new DataOutputStream(bytes)) {
      out.writeByte(FORMAT);
      out.writeLong(created.toEpochMilli());
      out.writeLong(accessed.toEpochMilli());
      out.writeLong(timeout.toMillis());
      out.writeUTF(principal);
      out.writeLong(indexedUntil.toEpochMilli());
      for (Map.Entry<String, byte[]> attribute : attributes.entrySet()) {
        out.writeUTF(attribute.getKey());
        out.writeInt(attribute.getValue().length);
        out.write(attribute.getValue());
      }
    } catch (IOException tooLong) {
      throw new IllegalArgumentException(
          "the name of a session's attribute or user exceeds 65535 bytes; use a shorter one",
          tooLong);
    }
    return bytes.toByteArray();
  }

  /** Returns empty if the bytes are not a session. */
  static Optional<StoredSession> decode(byte[] bytes) {
    try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes))) {
      if (in.readByte() != FORMAT) {
        return Optional.empty();
      }
      Instant created = Instant.ofEpochMilli(in.readLong());
      Instant accessed = Instant.ofEpochMilli(in.readLong());
      Duration timeout = Duration.ofMillis(in.readLong());
      String principal = in.readUTF();
      Instant indexedUntil = Instant.ofEpochMilli(in.readLong());
      Map<String, byte[]> attributes = new HashMap<>();
      while (in.available() > 0) {
        String name = in.readUTF();
        int length = in.readInt();
        if (length < 0 || length > in.available()) {
          return Optional.empty();
        }
        attributes.put(name, in.readNBytes(length));
      }
      return Optional.of(
          new StoredSession(created, accessed, timeout, attributes, principal, indexedUntil));
    } catch (IOException malformed) {
      return Optional.empty();
    }
  }
}
