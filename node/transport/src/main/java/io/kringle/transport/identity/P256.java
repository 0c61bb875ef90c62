package io.kringle.transport.identity;

import java.math.BigInteger;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.interfaces.ECPublicKey;
import java.security.spec.ECFieldFp;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.ECParameterSpec;
import java.security.spec.ECPoint;
import java.security.spec.ECPublicKeySpec;
import java.security.spec.EllipticCurve;
import java.util.Optional;

/**
 * Computes points of the curve P-256 (SEC 2, section 2.4.2). Two points share each x coordinate.
 * Kringle uses only the one whose y is even, so x alone identifies a public key, as in BIP 340.
 */
final class P256 {
  static final ECParameterSpec PARAMETERS = parameters();

  private static final EllipticCurve CURVE = PARAMETERS.getCurve();
  private static final BigInteger PRIME = ((ECFieldFp) CURVE.getField()).getP();

  /** The prime is 3 modulo 4, so this power of a square is its root. */
  private static final BigInteger ROOT_EXPONENT = PRIME.add(BigInteger.ONE).shiftRight(2);

  private P256() {}

  private static ECParameterSpec parameters() {
    try {
      AlgorithmParameters named = AlgorithmParameters.getInstance("EC");
      named.init(new ECGenParameterSpec("secp256r1"));
      return named.getParameterSpec(ECParameterSpec.class);
    } catch (GeneralSecurityException missing) {
      throw missing(missing);
    }
  }

  /** Returns whether a key names this curve. Its point may still be invalid. */
  static boolean isCurveOf(PublicKey key) {
    return key instanceof ECPublicKey ec && ec.getParams().getCurve().equals(CURVE);
  }

  /** Returns the key with this x and an even y; empty if no point of the curve has this x. */
  static Optional<PublicKey> keyAt(BigInteger x) {
    BigInteger square = x.pow(3).add(CURVE.getA().multiply(x)).add(CURVE.getB()).mod(PRIME);
    BigInteger root = square.modPow(ROOT_EXPONENT, PRIME);
    if (x.compareTo(PRIME) >= 0 || !root.pow(2).mod(PRIME).equals(square)) {
      return Optional.empty();
    }
    ECPoint point = new ECPoint(x, root.testBit(0) ? PRIME.subtract(root) : root);
    try {
      return Optional.of(
          KeyFactory.getInstance("EC").generatePublic(new ECPublicKeySpec(point, PARAMETERS)));
    } catch (GeneralSecurityException missing) {
      throw missing(missing);
    }
  }

  static IllegalStateException missing(GeneralSecurityException cause) {
    return new IllegalStateException("this JVM does not support ECDSA with P-256", cause);
  }
}
