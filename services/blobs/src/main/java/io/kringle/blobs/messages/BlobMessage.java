package io.kringle.blobs.messages;

import io.kringle.BlobInfo;
import io.kringle.BlobOptions;
import io.kringle.KringleBlobs;
import io.kringle.common.Bytes;
import io.kringle.common.Ranges;
import io.kringle.replication.service.LeaderRequest;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The messages of the blob catalog and the tracker, and those that ask one node about a blob. */
public sealed interface BlobMessage extends Message {

  /** The maximum number of peers in a message. */
  int MAX_PEERS = 64;

  /** The maximum number of assignments in one response. */
  int MAX_ASSIGNMENTS = 1_000;

  /** The maximum number of copies in a report. */
  int MAX_REPORTED = CatalogItem.MAX_BLOBS + MAX_ASSIGNMENTS;

  /**
   * Describes a put, which is a {@link BeginPut}, some {@link AwaitCopies}, and a {@link Publish}.
   *
   * @param expected the id that the name must hold; if empty, the name always moves
   */
  record Put(Peer origin, BlobId id, int copies, Optional<String> name, Optional<BlobId> expected) {
    public Put {
      Ranges.within("copies", copies, 1, BlobOptions.MAX_COPIES);
      name.ifPresent(CatalogItem::checkName);
    }
  }

  /**
   * Adds an invisible entry, unless the blob has an entry.
   *
   * @param createdMillis the time of day at the origin, which is only displayed
   */
  record BeginPut(Put put, Bytes manifest, long createdMillis)
      implements BlobMessage, LeaderRequest<Pending> {
    public BeginPut {
      Ranges.number("createdMillis", createdMillis);
    }
  }

  /** Keeps a put alive, and asks whether it has its durable copies. */
  record AwaitCopies(Put put) implements BlobMessage, LeaderRequest<Outcome> {}

  /** Makes the blob visible and moves its name, if the put has its durable copies. */
  record Publish(Put put) implements BlobMessage, LeaderRequest<Publication> {}

  /** The response to {@link Publish}. */
  sealed interface Publication extends Message {}

  /** Responds that the operation continues, and that the sender should ask again. */
  record Pending() implements BlobMessage, Publication {}

  /**
   * Asks the catalog for the blob with an id or name.
   *
   * @param includesUnpublished whether to find a blob whose first put is still running
   */
  record Lookup(Peer origin, String blob, boolean wantsManifest, boolean includesUnpublished)
      implements BlobMessage, LeaderRequest<Found> {}

  /**
   * Describes a blob, and names some nodes that probably have all of its pieces.
   *
   * @param copies the number of durable copies that exist, as far as the catalog knows
   */
  record Found(CatalogItem.Entry entry, int copies, Optional<Bytes> manifest, List<Peer> sources)
      implements BlobMessage, Publication {
    public Found {
      Ranges.within("copies", copies, 0, BlobOptions.MAX_COPIES);
      sources = Ranges.atMost("sources", MAX_PEERS, sources);
    }

    public BlobInfo toInfo() {
      return new BlobInfo(
          entry.id().hex(),
          entry.length(),
          Manifest.piecesFor(entry.length()),
          copies,
          entry.copies(),
          Instant.ofEpochMilli(entry.createdMillis()),
          entry.names());
    }
  }

  /** Asks for the blobs whose ids follow {@code after}. */
  record ListBlobs(Optional<BlobId> after, int limit)
      implements BlobMessage, LeaderRequest<Listing> {
    public ListBlobs {
      Ranges.within("the page size", limit, 1, KringleBlobs.MAX_PAGE_SIZE);
    }
  }

  /** A page of blobs, without their holders and sources. */
  record Listing(List<Found> entries, boolean hasMore) implements BlobMessage {
    public Listing {
      entries = Ranges.atMost("entries", KringleBlobs.MAX_PAGE_SIZE, entries);
    }
  }

  /** Moves a name by compare-and-set. An empty id stands for a name that does not exist. */
  record MoveName(Peer origin, String name, Optional<BlobId> expected, Optional<BlobId> target)
      implements BlobMessage, LeaderRequest<Outcome> {
    public MoveName {
      CatalogItem.checkName(name);
    }
  }

  /** Deletes the blob with an id or name. */
  record Delete(String blob) implements BlobMessage, LeaderRequest<Outcome> {}

  /** Responds whether a request took effect. */
  record Outcome(boolean isApplied) implements BlobMessage {}

  /** Asks a node to send a {@link Report} now. */
  record ReportNow() implements BlobMessage {}

  /** Tells the catalog about all copies and assignments of a node. */
  record Report(Peer node, Intent intent, List<Copy> copies)
      implements BlobMessage, LeaderRequest<Instructions> {
    public Report {
      copies = Ranges.atMost("copies", MAX_REPORTED, copies);
    }
  }

  /** What a node is about to do. */
  enum Intent {
    STAY,
    /** The node stops and keeps its place, but may never return. */
    STOP,
    LEAVE
  }

  /**
   * One line of a report.
   *
   * @param ticket that of the node's assignment; zero for a cached copy
   */
  record Copy(BlobId id, long ticket, CopyState state) {
    /** Stands for the ticket of a durable copy without an assignment. No holder has it. */
    public static final long UNKNOWN_TICKET = -1;
  }

  /** The condition of a copy. */
  enum CopyState {
    PARTIAL,
    /** All pieces are present, but not yet synced under the ticket. */
    SYNCING,
    /** All pieces are present; under a ticket, also synced and safe from eviction. */
    COMPLETE,
    NO_SPACE,
    FAILED;

    public boolean hasAllPieces() {
      return this == SYNCING || this == COMPLETE;
    }
  }

  /**
   * Responds to a report with what the node must change.
   *
   * @param notices none for a copy of a visible blob that stays as it is
   */
  record Instructions(List<Assignment> assigned, List<Notice> notices, Reliance reliance)
      implements BlobMessage {
    public Instructions {
      assigned = Ranges.atMost("assigned", MAX_ASSIGNMENTS, assigned);
      notices = Ranges.atMost("notices", MAX_REPORTED, notices);
    }
  }

  /** Tells a node what the catalog knows about one of its copies. */
  record Notice(BlobId id, Kind kind) {
    /** The state of a copy in the catalog. */
    public enum Kind {
      /** Enough other nodes have durable copies, so this one becomes cache. */
      RELEASED,
      /** An application has deleted the blob. */
      DELETED,
      /** The first put of the blob is running. */
      PUT_RUNNING,
      /** The first put of the blob is known to have failed. */
      PUT_FAILED,
      /** The catalog knows nothing about the blob, and may have lost its entry. */
      UNLISTED
    }
  }

  /**
   * Tells a node that stops or leaves how the ring relies on it.
   *
   * @param lastCopies the number of its blobs of which no node that stays has a confirmed copy
   * @param awaited the number of its blobs that would keep less than a majority of their copies,
   *     and that another node is about to copy
   * @param hasSuccessor whether any other node stays
   */
  record Reliance(int lastCopies, int awaited, boolean hasSuccessor) {}

  /**
   * Tells a node to keep a durable copy.
   *
   * @param isUrgent whether a put is waiting for the copy
   */
  record Assignment(BlobId id, long ticket, boolean isUrgent) {}

  /** Announces the sender to the tracker, which responds with a sample of {@link Peers}. */
  record Announce(BlobId id, boolean isComplete, boolean isDialable) implements BlobMessage {}

  /** Asks the tracker for the peers of a blob, without announcing the sender. */
  record ListPeers(BlobId id) implements BlobMessage {}

  /** Asks the owner of an id for the nodes that are closest to the id. */
  record FindCandidates() implements BlobMessage {}

  /**
   * Responds with a list of nodes.
   *
   * @param zones the zone of each node in a response to {@link FindCandidates}
   */
  record Peers(List<Peer> peers, List<String> zones) implements BlobMessage {
    public Peers {
      peers = Ranges.atMost("peers", MAX_PEERS, peers);
      zones = Ranges.atMost("zones", MAX_PEERS, zones);
    }
  }

  /** Makes a node download a blob. It is repeated while the response is {@link Pending}. */
  record Download(long requestId, BlobId id) implements BlobMessage {}

  /** Asks a node for its copy of a blob. */
  record Inspect(BlobId id) implements BlobMessage {}

  /** Describes a node's copy; {@code pieces} is a little-endian bit field. */
  record Inspection(String nodeName, boolean isDurable, boolean isPinned, Bytes pieces)
      implements BlobMessage {
    public Inspection {
      Ranges.atMost("the size of the bit field", Manifest.MAX_PIECES / Byte.SIZE, pieces.size());
    }
  }
}
