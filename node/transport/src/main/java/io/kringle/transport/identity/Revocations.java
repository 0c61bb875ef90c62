package io.kringle.transport.identity;

import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Stores the known certificate revocations by the authority that signed them. Thread-safe.
 *
 * <p>A revocation covers the certificates of its signer and of older ring keys. During a rotation
 * the new key thus revokes a node entirely, and a stolen old key cannot revoke new certificates.
 *
 * <p>Bound: {@value #MAX_PER_SIGNER} for each ring key. Further ones are ignored, and that key has
 * to be rotated.
 */
final class Revocations {
  static final int MAX_PER_SIGNER = 10_000;

  private final Map<X509Certificate, Map<String, Revocation>> bySigner = new ConcurrentHashMap<>();

  /** Adds the revocations that one of {@code issuers} has signed; returns the new ones. */
  List<Revocation> add(Collection<Revocation> received, Issuers issuers) {
    return received.stream()
        .filter(each -> !contains(each))
        .filter(each -> each.signer(issuers).filter(signer -> add(signer, each)).isPresent())
        .toList();
  }

  private boolean add(X509Certificate signer, Revocation revocation) {
    Map<String, Revocation> byKey =
        bySigner.computeIfAbsent(signer, any -> new ConcurrentHashMap<>());
    return byKey.size() < MAX_PER_SIGNER && byKey.putIfAbsent(revocation.key(), revocation) == null;
  }

  private boolean contains(Revocation revocation) {
    return bySigner.values().stream()
        .anyMatch(byKey -> revocation.equals(byKey.get(revocation.key())));
  }

  /** Whether a revocation is validly signed, and this one or an equivalent one is known. */
  boolean isInForce(Revocation revocation, Issuers issuers) {
    return contains(revocation)
        || revocation.signer(issuers).filter(by -> isRevoked(revocation.key(), by)).isPresent();
  }

  /** Whether the certificates that {@code issuer} has signed for a node key are revoked. */
  boolean isRevoked(String key, X509Certificate issuer) {
    return find(key, issuer).isPresent();
  }

  /** Returns a revocation of the certificates that {@code issuer} has signed for a key. */
  Optional<Revocation> find(String key, X509Certificate issuer) {
    return bySigner.entrySet().stream()
        .filter(signed -> !createdAt(signed.getKey()).isBefore(createdAt(issuer)))
        .flatMap(signed -> Stream.ofNullable(signed.getValue().get(key)))
        .findFirst();
  }

  private static Instant createdAt(X509Certificate ringKey) {
    return ringKey.getNotBefore().toInstant();
  }

  /** Forgets the revocations of signers that are no longer trusted. */
  void retain(Issuers issuers) {
    bySigner.keySet().removeIf(signer -> !issuers.contains(signer));
  }

  List<Revocation> all() {
    return bySigner.values().stream()
        .flatMap(byKey -> byKey.values().stream())
        .sorted(Comparator.comparing(Revocation::key))
        .toList();
  }
}
