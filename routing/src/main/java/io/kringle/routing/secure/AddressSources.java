package io.kringle.routing.secure;

import io.kringle.ring.Peer;
import io.kringle.ring.SignedPeer;
import io.kringle.routing.secure.AddressBook.Verdict;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Which peers have named which addresses in a search. A signature is checked just before its peer
 * is asked, as most that are named never are.
 *
 * <p>An honest node names no address that it has not checked. So one bad signature is enough, and
 * nothing counts any more that the peer has said which named it: a liar costs a single check.
 */
public final class AddressSources {
  private final AddressBook book;
  private final Map<Peer, List<Claim>> claims = new LinkedHashMap<>();
  private final Set<Peer> liars = new LinkedHashSet<>();

  private record Claim(Peer by, SignedPeer address) {}

  public AddressSources(AddressBook book) {
    this.book = book;
  }

  public void add(Peer by, SignedPeer address) {
    claims.computeIfAbsent(address.peer(), unused -> new ArrayList<>()).add(new Claim(by, address));
  }

  /** Whether a peer is where one of the others says that it is, by its own signature. */
  public boolean hold(Peer peer) {
    for (Claim claim : claims.getOrDefault(peer, List.of())) {
      if (!liars.contains(claim.by)) {
        Verdict verdict = book.check(claim.address);
        if (verdict == Verdict.GOOD) {
          return true;
        } else if (verdict == Verdict.FORGED) {
          liars.add(claim.by);
        }
      }
    }
    return false;
  }
}
