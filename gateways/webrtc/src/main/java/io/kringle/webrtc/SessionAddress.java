package io.kringle.webrtc;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.kringle.http.model.HttpJson;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Optional;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Tells other nodes where the session of a browser is, and how to encrypt deliveries to it.
 *
 * <p>Deliveries are service calls, which HTTP clients with ordinary tokens can make, and can handle
 * on a node without signalling. Such clients cannot read the key, which is in a reserved record, so
 * they can neither forge nor read a delivery. A request consists of the mailbox, a nonce, and the
 * JSON of the {@link Delivery} encrypted with AES-GCM.
 *
 * @param node the id of the node that has the session
 * @param mailbox identifies the session at that node
 * @param key an AES key in hex
 */
record SessionAddress(String node, String mailbox, String key) {
  private static final SecureRandom RANDOM = new SecureRandom();
  private static final int MAILBOX_BYTES = 32;
  private static final int NONCE_BYTES = 12;
  private static final int HEADER_BYTES = MAILBOX_BYTES + NONCE_BYTES;
  private static final int TAG_BITS = 128;

  /**
   * A message from one session to another.
   *
   * @param sender the mailbox of the sending session
   * @param sequence increases with each delivery of the sender
   * @param signal empty if the sender has superseded the receiver
   */
  record Delivery(String sender, long sequence, Optional<WebRtcJson.Signal> signal) {}

  static SessionAddress random(String node) {
    return new SessionAddress(node, randomText(), randomText());
  }

  /** Returns 128 random bits as 32 hexadecimal digits. */
  static String randomText() {
    byte[] bytes = new byte[MAILBOX_BYTES / 2];
    RANDOM.nextBytes(bytes);
    return HexFormat.of().formatHex(bytes);
  }

  static String mailboxOf(byte[] request) {
    return request.length < HEADER_BYTES ? "" : new String(request, 0, MAILBOX_BYTES, US_ASCII);
  }

  byte[] encrypt(Delivery delivery) {
    byte[] header = new byte[HEADER_BYTES];
    RANDOM.nextBytes(header);
    ByteBuffer.wrap(header).put(mailbox.getBytes(US_ASCII));
    try {
      byte[] body = cipher(Cipher.ENCRYPT_MODE, header).doFinal(HttpJson.write(delivery));
      return ByteBuffer.allocate(HEADER_BYTES + body.length).put(header).put(body).array();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("cannot encrypt a signal", e);
    }
  }

  /** Returns the delivery in a request to this mailbox; empty if the request is forged. */
  Optional<Delivery> decrypt(byte[] request) {
    if (request.length < HEADER_BYTES + TAG_BITS / Byte.SIZE) {
      return Optional.empty();
    }
    try {
      Cipher cipher = cipher(Cipher.DECRYPT_MODE, request);
      byte[] json = cipher.doFinal(request, HEADER_BYTES, request.length - HEADER_BYTES);
      return Optional.of(HttpJson.read(json, Delivery.class));
    } catch (GeneralSecurityException | IOException forged) {
      return Optional.empty();
    }
  }

  private Cipher cipher(int mode, byte[] header) throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    cipher.init(
        mode,
        new SecretKeySpec(HexFormat.of().parseHex(key), "AES"),
        new GCMParameterSpec(TAG_BITS, header, MAILBOX_BYTES, NONCE_BYTES));
    return cipher;
  }
}
