package io.kringle.routing.secure;

import io.kringle.common.BoundedMap;
import io.kringle.common.Bytes;
import io.kringle.common.Invariant;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.ring.PeerSignatures;
import io.kringle.ring.SignedPeer;
import io.kringle.routing.messages.RoutingMessage;
import io.kringle.routing.messages.RoutingMessage.NearestReply;
import io.kringle.routing.messages.RoutingMessage.NearestRequest;
import io.kringle.routing.messages.RoutingMessage.SignedNearestReply;
import io.kringle.routing.messages.RoutingMessage.SignedNearestRequest;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Caches the verified signed addresses of peers, which this node may pass on. Without signatures
 * the cache is empty, and every address is accepted.
 *
 * <p>Invariants: at most the {@value #MAX_ADDRESSES} most recently used; each has a valid
 * signature; of two addresses of a node, the later is kept.
 */
public final class AddressBook {
  /** Several times the leaves and entries that a node has. */
  public static final int MAX_ADDRESSES = 2_048;

  private final Optional<PeerSignatures> signatures;
  private final Map<Id, SignedPeer> checked = BoundedMap.lru(MAX_ADDRESSES);

  public AddressBook(Optional<PeerSignatures> signatures) {
    this.signatures = signatures;
  }

  /** The result of verifying an address. */
  public enum Verdict {
    GOOD,
    /** The node has signed a later address. */
    OUTDATED,
    /** The signature is invalid, so the peer that passed it on has lied. */
    FORGED
  }

  /** Wraps an address for a ring without signatures. */
  public static SignedPeer unsigned(Peer peer) {
    return new SignedPeer(peer, 0, Bytes.EMPTY);
  }

  /** Verifies an address, unless it is cached. */
  public Verdict check(SignedPeer named) {
    if (signatures.isEmpty()) {
      return Verdict.GOOD;
    }
    SignedPeer known = checked.get(named.peer().id());
    if (named.equals(known)) {
      return Verdict.GOOD;
    } else if (known != null && named.since() < known.since()) {
      return Verdict.OUTDATED;
    } else if (!signatures.get().isSigned(named)) {
      return Verdict.FORGED;
    }
    checked.put(named.peer().id(), named);
    return Verdict.GOOD;
  }

  /** Whether this node may pass on the peer's address. */
  public boolean knows(Peer peer) {
    return signatures.isEmpty() || find(peer).isPresent();
  }

  private Optional<SignedPeer> find(Peer peer) {
    return Optional.ofNullable(checked.get(peer.id())).filter(known -> known.peer().equals(peer));
  }

  /** Creates a request for the peers near a key. */
  RoutingMessage request(long sequence, Id key) {
    return signatures.isEmpty()
        ? new NearestRequest(sequence, key)
        : new SignedNearestRequest(sequence, key, signatures.get().own());
  }

  /** Creates a reply with those peers whose addresses are verified. */
  public RoutingMessage answer(long sequence, List<Peer> peers) {
    return signatures.isEmpty()
        ? new NearestReply(sequence, peers)
        : new SignedNearestReply(
            sequence,
            signatures.get().own(),
            peers.stream().flatMap(peer -> find(peer).stream()).toList());
  }

  public void checkInvariants() {
    Invariant.holds(
        checked.size() <= MAX_ADDRESSES,
        "the address book holds more verified node addresses than its limit allows");
  }
}
