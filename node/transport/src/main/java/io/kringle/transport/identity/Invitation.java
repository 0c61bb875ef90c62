package io.kringle.transport.identity;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.kringle.common.Sha256;
import io.kringle.ring.Endpoint;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.Certificate;
import java.util.Base64;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/**
 * A secret text that lets a new machine obtain the certificate it needs to join a ring. The machine
 * connects to the ring's certificate authority, the process that holds a ring key. The authority
 * authenticates first, with the ring's own certificate. The machine then sends the secret to prove
 * that it was invited, and proves with its own certificate that it holds its key.
 *
 * @param at where the certificate authority listens
 * @param ring SHA-256 of the ring's certificate, in URL-safe Base64
 * @param secret random, in URL-safe Base64
 */
public record Invitation(Endpoint at, String ring, String secret) {
  private static final int SECRET_BYTES = 16;
  private static final String SEPARATOR = "/";
  private static final String MALFORMED = "an invitation must have the form HOST:PORT/RING/SECRET";

  public static Invitation to(RingKey key, Endpoint at) {
    byte[] secret = new byte[SECRET_BYTES];
    new SecureRandom().nextBytes(secret);
    return new Invitation(at, hash(key.certificate()), text(secret));
  }

  private static String text(byte[] bytes) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }

  private static String hash(Certificate certificate) {
    try {
      return text(Sha256.newDigest().digest(certificate.getEncoded()));
    } catch (GeneralSecurityException impossible) {
      throw new IllegalStateException("cannot encode a certificate", impossible);
    }
  }

  /**
   * Parses the output of {@link #toString}.
   *
   * @throws IllegalArgumentException if the text is malformed
   */
  public static Invitation parse(String text) {
    String[] parts = text.strip().split(SEPARATOR, -1);
    if (parts.length != 3) {
      throw new IllegalArgumentException(MALFORMED);
    }
    try {
      return new Invitation(Endpoint.parse(parts[0]), parts[1], parts[2]);
    } catch (IllegalArgumentException noAddress) {
      // Without its cause, which quotes the text: that may be a key from the wrong file.
      throw new IllegalArgumentException(MALFORMED);
    }
  }

  /**
   * Whether the remote side holds this invitation's ring key. A certificate signed by that key is
   * not enough, since every node has one.
   */
  public boolean isFrom(SSLSession session) {
    try {
      return isSame(hash(session.getPeerCertificates()[0]), ring);
    } catch (SSLPeerUnverifiedException missing) {
      return false;
    }
  }

  /** Compares a secret with this invitation's, in constant time. */
  public boolean isFor(String shown) {
    return isSame(shown, secret);
  }

  private static boolean isSame(String shown, String expected) {
    return MessageDigest.isEqual(shown.getBytes(US_ASCII), expected.getBytes(US_ASCII));
  }

  public static PublicKey keyOf(SSLSession session) throws SSLPeerUnverifiedException {
    return session.getPeerCertificates()[0].getPublicKey();
  }

  /** Returns the invitation as one word, including the secret. */
  @Override
  public String toString() {
    return String.join(SEPARATOR, at.toString(), ring, secret);
  }
}
