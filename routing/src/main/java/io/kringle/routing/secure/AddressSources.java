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
 * Tracks which peer reported which address during the search for a key's owner. A signature is
 * verified only just before its peer is queried, since most reported peers never are.
 *
 * <p>An honest node reports only verified addresses. So after one bad signature, everything from
 * that source is ignored: a liar costs a single verification.
 */
public final class AddressSources {
  private final AddressBook book;
  private final Map<Peer, List<Report>> reports = new LinkedHashMap<>();
  private final Set<Peer> liars = new LinkedHashSet<>();

  private record Report(Peer by, SignedPeer address) {}

  public AddressSources(AddressBook book) {
    this.book = book;
  }

  public void add(Peer by, SignedPeer address) {
    reports.computeIfAbsent(address.peer(), _ -> new ArrayList<>()).add(new Report(by, address));
  }

  /** Whether some source has reported a validly signed address for the peer. */
  public boolean isVerified(Peer peer) {
    for (Report claim : reports.getOrDefault(peer, List.of())) {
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
