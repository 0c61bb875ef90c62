package io.kringle.transport.identity;

import io.kringle.common.Sha256;
import io.kringle.ring.Id;
import io.kringle.transport.identity.CertificateVerdict.Proven;
import io.kringle.transport.identity.CertificateVerdict.Unproven;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.function.LongConsumer;

/**
 * Makes node ids costly to generate, in a public ring that anyone may join. An id is the first 160
 * bits of SHA-256 over a public key and a nonce. It is valid if SHA-256 over that whole hash begins
 * with enough zero bits.
 *
 * <p>So generating an id is expensive, and using it is not: a node that wants a particular position
 * pays for every id that it discards.
 *
 * @param bits the number of zero bits; each doubles the work
 */
public record ProofOfWork(int bits) {
  /** The maximum difficulty: days on one processor. */
  public static final int MAX_BITS = 40;

  /** The number of nonces between two progress reports. */
  private static final long ROUND = 1 << 16;

  /**
   * Searches for a valid nonce on the caller's thread. The result depends only on the key.
   *
   * @param tried periodically receives the number of nonces tried
   * @throws InterruptedException if the thread is interrupted
   */
  public long search(SigningKey key, LongConsumer tried) throws InterruptedException {
    Hashes hashes = new Hashes(key.publicHalf());
    for (long nonce = 1; ; nonce++) {
      if (hashes.work(nonce) >= bits) {
        return nonce;
      }
      if (nonce % ROUND == 0) {
        if (Thread.interrupted()) {
          throw new InterruptedException("the proof-of-work search for a node id was interrupted");
        }
        tried.accept(nonce);
      }
    }
  }

  /** Whether the nonce is valid for the key. */
  public boolean isValid(SigningKey key, long nonce) {
    return check(key.publicHalf(), nonce) instanceof Proven;
  }

  /** Returns the id for a key and nonce, without checking the work. */
  public static Id id(SigningKey key, long nonce) {
    return new Hashes(key.publicHalf()).id(nonce);
  }

  /** Verifies a peer's certificate, whose serial number is the nonce. */
  CertificateVerdict check(X509Certificate shown) {
    BigInteger serial = shown.getSerialNumber();
    return serial.signum() > 0 && serial.bitLength() < Long.SIZE
        ? check(shown.getPublicKey(), serial.longValue())
        : new Unproven(
            "the certificate of '%s' is not valid in a public ring (kringle.security.mode = public)"
                .formatted(Certificates.subject(shown)));
  }

  CertificateVerdict check(PublicKey key, long nonce) {
    if (!SigningKey.isValid(key)) {
      return new Unproven("the peer has no valid P-256 key");
    }
    Hashes hashes = new Hashes(key);
    int done = hashes.work(nonce);
    Id id = hashes.id(nonce);
    return done >= bits
        ? new Proven(id, id.toString(), SigningKey.text(key), Optional.empty(), Certificates.NEVER)
        : new Unproven(
            "node %s has an id with %d bits of proof of work, but this ring requires %d (kringle.security.id-work)"
                .formatted(id, done, bits));
  }

  /** Hashes one key with many nonces, without allocating. */
  private static final class Hashes {
    private static final int HASH_BYTES = 32;

    private final MessageDigest sha256 = Sha256.newDigest();
    private final ByteBuffer input = ByteBuffer.allocate(SigningKey.PUBLIC_BYTES + Long.BYTES);
    private final byte[] hash = new byte[HASH_BYTES];
    private final ByteBuffer hashOfHash = ByteBuffer.allocate(HASH_BYTES);

    Hashes(PublicKey key) {
      input.put(SigningKey.bytes(key));
    }

    Id id(long nonce) {
      hash(input.putLong(SigningKey.PUBLIC_BYTES, nonce).array(), hash);
      return Id.fromBytes(hash, 0);
    }

    int work(long nonce) {
      hash(input.putLong(SigningKey.PUBLIC_BYTES, nonce).array(), hash);
      hash(hash, hashOfHash.array());
      return Long.numberOfLeadingZeros(hashOfHash.getLong(0));
    }

    private void hash(byte[] from, byte[] to) {
      try {
        sha256.update(from);
        sha256.digest(to, 0, to.length);
      } catch (GeneralSecurityException impossible) {
        throw new IllegalStateException("cannot compute a SHA-256 digest", impossible);
      }
    }
  }
}
