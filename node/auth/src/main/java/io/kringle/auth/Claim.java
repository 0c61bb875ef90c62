package io.kringle.auth;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Evidence that someone holds an access token, which a member can verify. It does not reveal the
 * token, and admits nobody to a member or a front end.
 *
 * <p>The digest is the token's hash. In a <em>proof</em>, which one client shows to another, it is
 * an HMAC of the holder's node id under that hash, so that no other node can use it.
 */
public final class Claim {
  private static final Pattern FORM =
      Pattern.compile("([0-9a-f]{16}):([A-Za-z0-9_-]{43}):([0-9a-f]{40}|)");
  private static final String HMAC = "HmacSHA256";

  private final String id;
  private final String digest;

  /** The node id in a proof; otherwise empty. */
  private final String holder;

  private Claim(String id, String digest, String holder) {
    this.id = id;
    this.digest = digest;
    this.holder = holder;
  }

  /** Returns the claim of a token; empty if the text is not a token. */
  public static Optional<Claim> ofToken(String text) {
    return Token.parse(text).map(token -> new Claim(token.id(), token.hash(), ""));
  }

  /** Parses the result of {@link #text}; empty if it is malformed, or of a node's local token. */
  public static Optional<Claim> parse(String text) {
    Matcher form = FORM.matcher(text);
    return form.matches()
        ? Optional.of(new Claim(form.group(1), form.group(2), form.group(3)))
        : Optional.empty();
  }

  /** Turns the claim of a token into the proof of the node with this id. */
  public Claim proofOf(String node) {
    return new Claim(id, hmac(digest, node), node);
  }

  boolean isProofOf(String node) {
    return holder.equals(node);
  }

  /** Returns whether this is the {@code admin-token} of a node, which the ring does not store. */
  public boolean isLocal() {
    return id.equals(Token.LOCAL);
  }

  String id() {
    return id;
  }

  /** Returns the form in which the claim is sent. */
  public String text() {
    return id + ":" + digest + ":" + holder;
  }

  /** Returns the key of the token's record. */
  public String key() {
    return Tokens.KEY_PREFIX + id;
  }

  /** Returns the token's record without its hash, if this claim is true. */
  public Optional<byte[]> disclose(byte[] record) {
    return IssuedToken.parse(record)
        .filter(this::matches)
        .map(issued -> new IssuedToken(issued.grant(), "", issued.created()).toBytes());
  }

  /** Compares digests in constant time. */
  boolean matches(IssuedToken issued) {
    if (!issued.grant().id().equals(id) || issued.hash().isEmpty()) {
      return false;
    }
    String expected = holder.isEmpty() ? issued.hash() : hmac(issued.hash(), holder);
    return MessageDigest.isEqual(digest.getBytes(US_ASCII), expected.getBytes(US_ASCII));
  }

  private static String hmac(String hash, String node) {
    try {
      Mac mac = Mac.getInstance(HMAC);
      mac.init(new SecretKeySpec(hash.getBytes(US_ASCII), HMAC));
      byte[] code = mac.doFinal(node.getBytes(US_ASCII));
      return Base64.getUrlEncoder().withoutPadding().encodeToString(code);
    } catch (GeneralSecurityException missing) {
      throw new IllegalStateException("this JVM does not support " + HMAC, missing);
    }
  }

  /** Returns only the id of the token. */
  @Override
  public String toString() {
    return id;
  }
}
