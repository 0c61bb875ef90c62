package io.kringle.transport.identity;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.cert.X509Certificate;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A statement that revokes all certificates of one node's key, signed by the ring's certificate
 * authority. Each revocation has its own signature, so that any two sets can be merged.
 *
 * @param key the node's public key, in the form of {@link SigningKey#text}
 * @param at the time of the revocation
 * @param signature by the ring key, in URL-safe Base64
 */
public record Revocation(String key, Instant at, String signature) {
  private static final Pattern LINE =
      Pattern.compile("revoked ([0-9a-f]{64}) ([0-9T:.-]{16,40}Z) ([A-Za-z0-9_-]{86})");

  static Revocation sign(String key, Instant at, SigningKey ring) {
    byte[] signed = ring.sign(statement(key, at));
    return new Revocation(key, at, Base64.getUrlEncoder().withoutPadding().encodeToString(signed));
  }

  private static byte[] statement(String key, Instant at) {
    return "kringle revokes key %s at %s".formatted(key, at).getBytes(UTF_8);
  }

  Optional<X509Certificate> signer(Issuers issuers) {
    return issuers.signer(statement(key, at), Base64.getUrlDecoder().decode(signature));
  }

  /** Finds all revocations in a text, and ignores everything else. Never throws. */
  public static List<Revocation> findAll(String text) {
    List<Revocation> found = new ArrayList<>();
    Matcher matcher = LINE.matcher(text);
    while (matcher.find()) {
      try {
        found.add(parse(matcher.group()));
      } catch (IllegalArgumentException noTime) {
        // Not a revocation: the timestamp is invalid.
      }
    }
    return found;
  }

  /**
   * Parses the output of {@link #toString}.
   *
   * @throws IllegalArgumentException if the line is malformed
   */
  public static Revocation parse(String line) {
    Matcher matcher = LINE.matcher(line.strip());
    if (!matcher.matches()) {
      throw new IllegalArgumentException("not a revocation: expected 'revoked KEY TIME SIGNATURE'");
    }
    try {
      return new Revocation(matcher.group(1), Instant.parse(matcher.group(2)), matcher.group(3));
    } catch (DateTimeException malformed) {
      throw new IllegalArgumentException(malformed.getMessage(), malformed);
    }
  }

  /** One line, for files and messages. */
  @Override
  public String toString() {
    return "revoked %s %s %s".formatted(key, at, signature);
  }
}
