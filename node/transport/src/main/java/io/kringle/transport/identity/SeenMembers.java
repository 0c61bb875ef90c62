package io.kringle.transport.identity;

import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * The latest certificate chains that the ring's servers have shown to a client, valid or not. A
 * client has no certificate of its own on which it could try a changed ring certificate.
 * Thread-safe.
 */
final class SeenMembers {
  /** At this number, the chain that was shown longest ago is dropped. */
  private static final int CAPACITY = 16;

  private final Map<PublicKey, List<X509Certificate>> chains = new LinkedHashMap<>();

  synchronized void add(List<X509Certificate> chain) {
    PublicKey key = chain.get(0).getPublicKey();
    chains.remove(key);
    if (chains.size() == CAPACITY) {
      chains.remove(chains.keySet().iterator().next());
    }
    chains.put(key, chain);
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
