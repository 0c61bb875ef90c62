package io.kringle.routing.secure;

import io.kringle.ring.BoundedMap;
import io.kringle.ring.Bytes;
import io.kringle.ring.Id;
import io.kringle.ring.Invariant;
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
 * The signed addresses of peers that this node has checked, and so can name to others. Where
 * addresses are not signed it is empty, and every address is good.
 *
 * <p>Invariants: at most {@value #MAX_SIZE}, those that were needed last; each has a good
 * signature; of two addresses of a node the later one is kept.
 */
public final class AddressBook {
  /** Several times the leaves and entries that a node has. */
  public static final int MAX_SIZE = 2_048;

  private final Optional<PeerSignatures> signatures;
  private final Map<Id, SignedPeer> checked = BoundedMap.lru(MAX_SIZE);

  public AddressBook(Optional<PeerSignatures> signatures) {
    this.signatures = signatures;
  }

  /** What is to be thought of an address. */
  public enum Verdict {
    GOOD,
    /** The node has been somewhere else since. */
    OUTDATED,
    /** The node has not signed it, so the peer that named it has lied. */
    FORGED
  }

  /** An address as it is named where none is signed. */
  public static SignedPeer unsigned(Peer peer) {
    return new SignedPeer(peer, 0, Bytes.EMPTY);
  }

  /** Checks an address, unless it is known already. */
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

  /** Whether a peer can be named. */
  public boolean knows(Peer peer) {
    return signatures.isEmpty() || find(peer).isPresent();
  }

  private Optional<SignedPeer> find(Peer peer) {
    return Optional.ofNullable(checked.get(peer.id())).filter(known -> known.peer().equals(peer));
  }

  /** Asks for peers near a key. */
  RoutingMessage request(long sequence, Id key) {
    return signatures.isEmpty()
        ? new NearestRequest(sequence, key)
        : new SignedNearestRequest(sequence, key, signatures.get().own());
  }

  /** Names peers, those alone that can be. */
  public RoutingMessage answer(long sequence, List<Peer> peers) {
    return signatures.isEmpty()
        ? new NearestReply(sequence, peers)
        : new SignedNearestReply(
            sequence,
            signatures.get().own(),
            peers.stream().flatMap(peer -> find(peer).stream()).toList());
  }

  public void checkInvariants() {
    Invariant.holds(checked.size() <= MAX_SIZE, "the address book is bounded");
  }
}
