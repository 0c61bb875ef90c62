package io.kringle.auth;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.kringle.common.Sha256;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An access token that a client has presented. Its format is {@code kringle_ID_SECRET}. The secret
 * is 32 random bytes, so its hash needs neither salt nor stretching. This object retains only the
 * hash.
 */
record Token(String id, String hash) {
  /** The id of a node's local token, which is not stored in the ring. */
  static final String LOCAL = "local";

  static final Pattern ID = Pattern.compile("[0-9a-f]{16}|" + LOCAL);

  /** Also matches a token whose secret was copied incompletely. Group 1 is the id. */
  static final Pattern ANY_SECRET =
      Pattern.compile("kringle_(" + ID + "|" + RingKeyToken.ID + ")_[A-Za-z0-9_-]*");

  private static final Pattern FORM = Pattern.compile("kringle_(" + ID + ")_[A-Za-z0-9_-]{43}");
  private static final int ID_BYTES = 8;
  private static final int SECRET_BYTES = 32;

  static Optional<Token> parse(String text) {
    Matcher form = FORM.matcher(text);
    return form.matches() ? Optional.of(new Token(form.group(1), hashOf(text))) : Optional.empty();
  }

  /** Returns the text of a new token of the ring. */
  static String generate(SecureRandom random) {
    byte[] id = new byte[ID_BYTES];
    random.nextBytes(id);
    return generate(HexFormat.of().formatHex(id), random);
  }

  /** Returns the text of a new token with a given id. */
  static String generate(String id, SecureRandom random) {
    byte[] secret = new byte[SECRET_BYTES];
    random.nextBytes(secret);
    return "kringle_" + id + "_" + Base64.getUrlEncoder().withoutPadding().encodeToString(secret);
  }

  private static String hashOf(String text) {
    byte[] digest = Sha256.newDigest().digest(text.getBytes(US_ASCII));
    return Base64.getUrlEncoder().withoutPadding().encodeToString(digest);
  }

  @Override
  public String toString() {
    return id;
  }
}
