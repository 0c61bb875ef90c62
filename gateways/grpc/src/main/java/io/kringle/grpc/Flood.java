package io.kringle.grpc;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;

/**
 * A message that travels to every peer of a flooding mesh. The topic {@value FloodMesh#TOPIC} holds
 * floods as JSON objects with these fields.
 *
 * @param source the address of the peer at which the flood began, at most 512 characters; empty if
 *     it began in this ring
 * @param uid identifies the flood, at most 512 characters. If it is empty, the source and the
 *     message identify the flood
 * @param message at most {@link #MAX_MESSAGE_BYTES} of UTF-8
 * @param ttl the last second in which peers accept the flood, in Unix time; empty: no deadline
 */
public record Flood(String source, String uid, String message, Optional<Long> ttl) {
  /** The maximum size of a message: 64 KiB. */
  public static final int MAX_MESSAGE_BYTES = 64 << 10;

  private static final int MAX_NAME_LENGTH = 512;
  private static final Duration MIN_TIME_TO_LIVE = Duration.ofSeconds(1);
  private static final Duration MAX_TIME_TO_LIVE = Duration.ofDays(1);

  /**
   * Validates the arguments.
   *
   * @throws IllegalArgumentException if a field is too long
   */
  public Flood {
    Objects.requireNonNull(ttl, "the ttl is null");
    if (source.length() > MAX_NAME_LENGTH || uid.length() > MAX_NAME_LENGTH) {
      throw new IllegalArgumentException(
          "the source and the uid of a flood may have at most " + MAX_NAME_LENGTH + " characters");
    }
    int bytes = message.getBytes(UTF_8).length;
    if (bytes > MAX_MESSAGE_BYTES) {
      throw new IllegalArgumentException(
          "the message of a flood may have at most " + MAX_MESSAGE_BYTES + " bytes, was " + bytes);
    }
  }

  /**
   * Creates a flood that begins in this ring, with a random uid.
   *
   * @param timeToLive how long from now peers accept the flood, from one second to one day
   * @throws IllegalArgumentException if the message is too large or the time is out of range
   */
  public static Flood of(String message, Duration timeToLive) {
    if (timeToLive.compareTo(MIN_TIME_TO_LIVE) < 0 || timeToLive.compareTo(MAX_TIME_TO_LIVE) > 0) {
      throw new IllegalArgumentException("the ttl of a flood must be between 1s and 1d");
    }
    long deadline = Instant.now().plus(timeToLive).getEpochSecond();
    return new Flood("", UUID.randomUUID().toString(), message, Optional.of(deadline));
  }

  /** Returns whether the deadline has passed at the given time. */
  public boolean hasExpired(Instant now) {
    return ttl.isPresent() && ttl.get() < now.getEpochSecond();
  }

  /** Returns 32 hexadecimal digits that a flood shares with its duplicates, and with no other. */
  public String key() {
    // The length keeps ("ab", "c") apart from ("a", "bc"), and both apart from any uid.
    String identity = uid.isEmpty() ? source.length() + ":" + source + message : ":" + uid;
    return Hashing.sha256().hashString(identity, UTF_8).toString().substring(0, 32);
  }
}
