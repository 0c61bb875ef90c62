package io.kringle.transport.identity;

import io.kringle.common.BoundedMap;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Predicate;

/**
 * The latest certificate chains that the ring's servers have shown to a client, valid or not. A
 * client has no certificate of its own on which it could try a changed ring certificate.
 * Thread-safe.
 */
final class SeenMembers {
  /** At this number, the chain that was shown longest ago is dropped. */
  private static final int CAPACITY = 16;

  private final BoundedMap<PublicKey, List<X509Certificate>> chains = new BoundedMap<>(CAPACITY);

  synchronized void add(List<X509Certificate> chain) {
    chains.putNewest(chain.get(0).getPublicKey(), chain);
  }

  synchronized List<List<X509Certificate>> all() {
    return List.copyOf(chains.values());
  }

  /** Tests the chains outside the lock, for which handshakes wait. */
  void retain(Predicate<List<X509Certificate>> isValid) {
    List<List<X509Certificate>> invalid = all().stream().filter(isValid.negate()).toList();
    synchronized (this) {
      chains.values().removeAll(invalid);
    }
  }
}
