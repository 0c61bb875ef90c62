package io.kringle.auth;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.kringle.common.Sha256;
import io.kringle.common.access.Grant;
import io.kringle.common.access.Role;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.Signature;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An admin access token that is signed for one request with the key of the ring's CA. A node
 * verifies it without the ring, so it works while the stored tokens are unavailable or lost, and no
 * node needs a copy of a token that may have been revoked. It gives nothing away, since the ring
 * key can admit a member.
 */
public final class RingKeyToken {
  static final String ID = "ring-key";

  /** The maximum difference between the time of signing and the clock of a node. */
  static final Duration VALIDITY = Duration.ofHours(1);

  private static final Pattern FORM =
      Pattern.compile("kringle_" + ID + "_(\\d{1,12})-([A-Za-z0-9_-]{86})");

  private RingKeyToken() {}

  /**
   * Returns the text of a token.
   *
   * @param ringKey returns the ECDSA signature of a message, in the format of IEEE P1363
   */
  public static String sign(UnaryOperator<byte[]> ringKey, Instant now) {
    long second = now.getEpochSecond();
    byte[] signature = ringKey.apply(statement(second));
    return "kringle_%s_%s-%s"
        .formatted(ID, second, Base64.getUrlEncoder().withoutPadding().encodeToString(signature));
  }

  private static byte[] statement(long second) {
    return ("kringle grants the role admin at " + second).getBytes(US_ASCII);
  }

  static boolean isOne(String text) {
    return FORM.matcher(text).matches();
  }

  /** Returns the grant of a token that one of the keys has signed recently. */
  static Optional<Grant> verify(String text, List<PublicKey> ringKeys, Instant now) {
    Matcher form = FORM.matcher(text);
    if (!form.matches()) {
      return Optional.empty();
    }
    long second = Long.parseLong(form.group(1));
    if (Math.abs(now.getEpochSecond() - second) > VALIDITY.toSeconds()) {
      return Optional.empty();
    }
    byte[] signature = Base64.getUrlDecoder().decode(form.group(2));
    return ringKeys.stream()
        .filter(key -> isSigned(key, statement(second), signature))
        .findFirst()
        .map(RingKeyToken::grantOf);
  }

  /** The id names the key, so that open requests end when a node no longer trusts that key. */
  static Grant grantOf(PublicKey key) {
    String id =
        ID + "-" + HexFormat.of().formatHex(Sha256.newDigest().digest(key.getEncoded()), 0, 8);
    return new Grant(id, ID, EnumSet.of(Role.ADMIN), Grant.ALL, Grant.ALL, Optional.empty());
  }

  private static boolean isSigned(PublicKey key, byte[] message, byte[] signed) {
    try {
      Signature signature = Signature.getInstance("SHA256withECDSAinP1363Format");
      signature.initVerify(key);
      signature.update(message);
      return signature.verify(signed);
    } catch (GeneralSecurityException otherKindOfKey) {
      return false;
    }
  }
}
