package io.kringle.blobs.protocol.swarm;

import static io.kringle.blobs.messages.Manifest.MAX_PIECES;

import io.kringle.blobs.messages.BlobId;
import io.kringle.common.Bytes;
import io.kringle.common.Ranges;
import java.util.List;

/**
 * A control message between two nodes that exchange the pieces of a blob. The constructors check
 * sizes and throw {@link IllegalArgumentException}. The receiver checks piece indexes.
 */
public sealed interface SwarmMessage {
  /** The version of the protocol that this node speaks. */
  int VERSION = 1;

  /** The maximum number of pieces that are offered or in transit in one direction of a link. */
  int MAX_SLOTS = 16;

  /**
   * The first message in each direction. The node that dialled sends it first.
   *
   * @param version the highest version that the sender speaks; both sides use the lower one
   * @param blob the blob that the connection carries
   * @param pieces the sender's verified pieces, as {@link java.util.BitSet#toByteArray}
   */
  record Hello(int version, BlobId blob, Bytes pieces) implements SwarmMessage {
    public Hello {
      Ranges.atLeast("version", 1, version);
      Ranges.atMost("the size of pieces", MAX_PIECES / Byte.SIZE, pieces.size());
    }
  }

  /**
   * Lists the pieces that the sender has verified since its previous list. It also asks for offers
   * again after the sender has declined one, and may be empty for that purpose.
   *
   * @param pieces the indexes of the pieces
   */
  record Have(List<Integer> pieces) implements SwarmMessage {
    public Have {
      pieces = Ranges.atMost("pieces", MAX_PIECES, pieces);
    }
  }

  /**
   * Reserves upload capacity for the receiver, which responds with one {@link Request}.
   *
   * @param slots how many pieces the sender can send at once
   * @param suggestion the first of {@code slots} consecutive pieces that none of the sender's peers
   *     has, or {@link #NO_SUGGESTION}
   */
  record Offer(int slots, int suggestion) implements SwarmMessage {
    /** Leaves the choice of pieces to the receiver. */
    public static final int NO_SUGGESTION = -1;

    public Offer {
      Ranges.within("slots", slots, 1, MAX_SLOTS);
      Ranges.within("suggestion", suggestion, NO_SUGGESTION, MAX_PIECES - 1);
    }
  }

  /**
   * Responds to an {@link Offer}.
   *
   * @param pieces at most as many pieces as were offered; none to decline
   */
  record Request(List<Integer> pieces) implements SwarmMessage {
    public Request {
      pieces = Ranges.atMost("pieces", MAX_SLOTS, pieces);
    }
  }

  /**
   * Tells a node that a piece from it had the wrong hash, so that it checks its disk. It is the
   * last message of a connection.
   *
   * @param piece the index of the piece
   */
  record Corrupt(int piece) implements SwarmMessage {}
}
