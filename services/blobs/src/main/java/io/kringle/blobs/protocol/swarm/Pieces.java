package io.kringle.blobs.protocol.swarm;

import io.kringle.blobs.protocol.swarm.SwarmMessage.Offer;
import io.kringle.common.Invariant;
import java.util.BitSet;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Records which pieces of a blob a node and its peers have, and chooses the next to transfer. */
final class Pieces {
  static final int NONE = -1;

  final int count;

  /** The pieces that are verified and stored. */
  final BitSet verified;

  /** The pieces with a download that is not overdue. There is at most one for each piece. */
  final BitSet requested = new BitSet();

  /** The pieces that are downloaded if they are missing. */
  final BitSet wanted = new BitSet();

  /** The wanted pieces that readers wait for. */
  final BitSet urgent = new BitSet();

  /** For each piece, the number of connected peers that have it or are being sent it. */
  private final int[] availability;

  /** The pieces whose availability is zero. */
  private final BitSet unshared = new BitSet();

  /** For each piece, the peer that was the first to get it, until a second peer gets it too. */
  private final @Nullable Holder[] soleHolders;

  private final BitSet candidates = new BitSet();
  private int missing;
  private int nextSuggestion;

  /** Counts the pieces that a peer has not passed on to another peer of this node. */
  static final class Holder {
    int exclusivePieces;
  }

  Pieces(int count, BitSet verified, RandomGenerator random) {
    this.count = count;
    this.verified = verified.get(0, count);
    this.availability = new int[count];
    this.soleHolders = new Holder[count];
    this.missing = count - this.verified.cardinality();
    // Several sources start at different pieces.
    this.nextSuggestion = random.nextInt(Math.max(1, count));
    unshared.set(0, count);
  }

  boolean exists(int piece) {
    return piece >= 0 && piece < count;
  }

  int missing() {
    return missing;
  }

  boolean lacksWanted() {
    for (int piece = verified.nextClearBit(0);
        piece < count;
        piece = verified.nextClearBit(piece + 1)) {
      if (wanted.get(piece)) {
        return true;
      }
    }
    return false;
  }

  /** Adds or removes a verified piece, and returns whether that changed anything. */
  boolean setVerified(int piece, boolean value) {
    if (verified.get(piece) == value) {
      return false;
    }
    verified.set(piece, value);
    missing += value ? -1 : 1;
    return true;
  }

  void peerGained(Holder peer, int piece) {
    Holder soleHolder = soleHolders[piece];
    if (availability[piece]++ == 0) {
      unshared.clear(piece);
      soleHolders[piece] = peer;
      peer.exclusivePieces++;
    } else if (soleHolder != null) {
      soleHolders[piece] = null;
      soleHolder.exclusivePieces--;
    }
  }

  void peerLeft(BitSet itsPieces) {
    for (int piece = itsPieces.nextSetBit(0); piece >= 0; piece = itsPieces.nextSetBit(piece + 1)) {
      if (--availability[piece] == 0) {
        unshared.set(piece);
        soleHolders[piece] = null;
      }
    }
  }

  /**
   * Creates an offer. A complete node suggests the pieces that none of its peers has, in rotation,
   * and so sends each piece once before it sends any twice. Its peers cannot achieve that alone,
   * because they do not see each other's requests.
   */
  Offer offer(int slots) {
    if (missing > 0 || unshared.isEmpty()) {
      return new Offer(slots, Offer.NO_SUGGESTION);
    }
    int first = unshared.nextSetBit(nextSuggestion);
    if (first < 0) {
      first = unshared.nextSetBit(0);
    }
    nextSuggestion = Math.min(first + slots, unshared.nextClearBit(first));
    return new Offer(nextSuggestion - first, first);
  }

  /**
   * Chooses a piece to request from a peer: the first urgent one, else the suggested one, else the
   * rarest, with ties broken at random. Returns {@link #NONE} if the peer has nothing of use.
   */
  int choose(BitSet itsPieces, int suggestion, RandomGenerator random) {
    candidates.clear();
    candidates.or(itsPieces);
    candidates.and(wanted);
    candidates.andNot(verified);
    candidates.andNot(requested);
    if (candidates.intersects(urgent)) {
      candidates.and(urgent);
      return candidates.nextSetBit(0);
    }
    if (suggestion >= 0 && candidates.get(suggestion)) {
      return suggestion;
    }
    int rarest = NONE;
    int ties = 0;
    for (int piece = candidates.nextSetBit(0);
        piece >= 0;
        piece = candidates.nextSetBit(piece + 1)) {
      if (rarest == NONE || availability[piece] < availability[rarest]) {
        rarest = piece;
        ties = 1;
      } else if (availability[piece] == availability[rarest] && random.nextInt(++ties) == 0) {
        rarest = piece;
      }
    }
    return rarest;
  }

  void checkInvariants(List<BitSet> ofPeers) {
    Invariant.holds(missing == count - verified.cardinality(), "missing pieces are miscounted");
    int[] expected = new int[count];
    ofPeers.forEach(pieces -> pieces.stream().forEach(piece -> expected[piece]++));
    for (int piece = 0; piece < count; piece++) {
      Invariant.holds(
          availability[piece] == expected[piece] && unshared.get(piece) == (expected[piece] == 0),
          "the availability of a piece is miscounted");
    }
  }
}
