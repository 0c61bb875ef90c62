package io.kringle.blobs.messages;

import io.kringle.BlobInfo;
import io.kringle.BlobOptions;
import io.kringle.KringleBlobs;
import io.kringle.common.Bytes;
import io.kringle.common.Ranges;
import io.kringle.common.access.Grant;
import io.kringle.replication.LenientRequest;
import io.kringle.replication.service.ChargedRequest;
import io.kringle.replication.service.LeaderRequest;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The messages that register, list and locate blobs, and that ask one node about a blob. */
public sealed interface BlobMessage extends Message {

  /** The maximum number of peers in a message. */
  int MAX_PEERS = 64;

  /** The maximum number of assignments in one response. */
  int MAX_ASSIGNMENTS = 1_000;

  /** The maximum number of copies in a report. */
  int MAX_REPORTED = CatalogItem.MAX_BLOBS + MAX_ASSIGNMENTS;

  /**
   * Describes a put, which is a {@link BeginPut}, some {@link AwaitCopies}, a {@link Publish}, and
   * an {@link Establish} for each holder.
   *
   * @param acceptsMajority whether a majority of the copies suffices while members are absent
   * @param name the name that a {@link NameBlob} will then give to the blob
   */
  record Put(Peer origin, BlobId id, int copies, boolean acceptsMajority, Optional<String> name) {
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
      implements BlobMessage, LeaderRequest<Pending>, ChargedRequest {
    public BeginPut {
      Ranges.number("createdMillis", createdMillis);
    }

    @Override
    public String target() {
      return "blobs/" + put.name().orElse("");
    }
  }

  /**
   * Keeps a put alive, and asks whether it has its durable copies.
   *
   * @param hasFailed whether the origin has given up instead, so that the copies can be freed
   */
  record AwaitCopies(Put put, boolean hasFailed) implements BlobMessage, LeaderRequest<Outcome> {}

  /** Makes the blob visible, if the put has its durable copies. */
  record Publish(Put put) implements BlobMessage, LeaderRequest<Publication>, ChargedRequest {

    @Override
    public String target() {
      return "blobs/" + put.name().orElse("");
    }
  }

  /** The response to {@link Publish}. */
  sealed interface Publication extends Message {}

  /** Responds that the operation continues, and that the sender should ask again. */
  record Pending() implements BlobMessage, Publication {}

  /**
   * Asks the shard of an id or name for its blob.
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
      // A caller must not learn of other tokens.
      entry = entry.withCharges(List.of());
      Ranges.within("copies", copies, 0, BlobOptions.MAX_COPIES);
      sources = Ranges.atMost("sources", MAX_PEERS, sources);
    }

    public Found withEntry(CatalogItem.Entry changed) {
      return new Found(changed, copies, manifest, sources);
    }

    /** Adds a name that holds the blob, which its entry may not list yet. */
    public Found withName(String name) {
      return entry.names().size() < CatalogItem.MAX_LISTED_NAMES
          ? withEntry(entry.withName(name, true))
          : this;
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

  /**
   * Asks for the blobs whose ids follow {@code after}, in the addressed shard and the next ones of
   * its arc, up to {@code lastShard}.
   */
  record ListBlobs(Optional<BlobId> after, int limit, int lastShard)
      implements BlobMessage, LeaderRequest<Listing> {
    public ListBlobs {
      Ranges.within("the page size", limit, 0, KringleBlobs.MAX_PAGE_SIZE);
      CatalogShards.check(lastShard);
    }
  }

  /**
   * A page of blobs, without their holders and sources.
   *
   * @param hasMore whether the shards up to {@code lastShard} have further blobs
   */
  record Listing(List<Found> entries, boolean hasMore, int lastShard) implements BlobMessage {
    public Listing {
      entries = Ranges.atMost("entries", KringleBlobs.MAX_PAGE_SIZE, entries);
      CatalogShards.check(lastShard);
    }
  }

  /**
   * Moves a name, in the shard of the name. An empty id stands for a name that does not exist.
   *
   * @param isConditional whether the name must hold {@code expected}
   */
  record MoveName(
      String name, boolean isConditional, Optional<BlobId> expected, Optional<BlobId> target)
      implements BlobMessage, LeaderRequest<NameState> {
    public MoveName {
      CatalogItem.checkName(name);
    }
  }

  /**
   * Asks the shard of a blob to check the blob, and to send the {@link MoveName} that names it.
   *
   * @param requestId identifies the move in all its copies, so that it takes effect once
   */
  record NameBlob(
      Peer origin,
      long requestId,
      BlobId id,
      String name,
      boolean isConditional,
      Optional<BlobId> expected)
      implements BlobMessage, LeaderRequest<NameState>, ChargedRequest {
    public NameBlob {
      CatalogItem.checkName(name);
    }

    public MoveName move() {
      return new MoveName(name, isConditional, expected, Optional.of(id));
    }

    @Override
    public String target() {
      return "blobs/" + name;
    }
  }

  /** Asks the shard of a name which id the name holds. */
  record ReadName(String name) implements BlobMessage, LeaderRequest<NameState> {
    public ReadName {
      CatalogItem.checkName(name);
    }
  }

  /** Responds whether a name has moved, and which id it held before the request. */
  record NameState(boolean isMoved, Optional<BlobId> id) implements BlobMessage {}

  /**
   * Makes the shard of a blob read a name, and correct the blob's entry. The outcome is false for a
   * deleted blob.
   */
  record RefreshName(BlobId id, String name) implements BlobMessage, LeaderRequest<Outcome> {
    public RefreshName {
      CatalogItem.checkName(name);
    }
  }

  /** Deletes a blob. It is {@code REFUSED} while the blob has names. */
  record Delete(BlobId id) implements BlobMessage, LeaderRequest<Outcome> {}

  /** Responds whether a request took effect. */
  record Outcome(boolean isApplied) implements BlobMessage {}

  /** Asks a node to send a {@link Report} to a shard now. */
  record ReportNow(int shard) implements BlobMessage {
    public ReportNow {
      CatalogShards.check(shard);
    }
  }

  /**
   * Tells a shard how a node's copies and assignments have changed since its previous report.
   *
   * @param isFull whether the report lists all of them instead
   */
  record Report(
      Peer node,
      NodePlan intent,
      Stamp stamp,
      boolean isFull,
      List<Copy> copies,
      List<BlobId> removed)
      implements BlobMessage, LeaderRequest<Instructions> {
    public Report {
      copies = Ranges.atMost("copies", MAX_REPORTED, copies);
      removed = Ranges.atMost("removed", MAX_REPORTED - copies.size(), removed);
    }
  }

  /**
   * Orders the reports of a node to a shard.
   *
   * @param session identifies one run of the node
   * @param sequence counts the reports
   * @param leaderToken that of the latest response, which proves that the report is no delayed copy
   *     of one to an earlier leader
   */
  record Stamp(long session, long sequence, long leaderToken) {}

  /**
   * Renews a node's reports to the addressed shard, and to the next ones of its arc.
   *
   * @param isWaiting whether the node waits for the shards: to stop, or else, having started
   *     without copies, to become ready
   */
  record Heartbeat(Peer node, long session, NodePlan intent, boolean isWaiting)
      implements BlobMessage, LeaderRequest<HeartbeatAck>, LenientRequest {
    private static final long MAX_AGE_MILLIS = 3_000;

    /**
     * Unless the node waits or goes, the response only prompts reports, and the next one corrects
     * it.
     */
    @Override
    public long maxAgeMillis() {
      return isWaiting || intent != NodePlan.STAY ? 0 : MAX_AGE_MILLIS;
    }
  }

  /**
   * Responds for the shards from the addressed one to {@code lastShard}, with little-endian bit
   * fields that start at the addressed shard.
   *
   * @param known the shards that have a report of this session
   * @param waiting the shards that wait for a report
   * @param lacking for a waiting node, the shards with a blob that lacks copies: a majority if the
   *     node stops, and otherwise any that the blob can get
   */
  record HeartbeatAck(int lastShard, Bytes known, Bytes waiting, Bytes lacking)
      implements BlobMessage {
    public HeartbeatAck {
      CatalogShards.check(lastShard);
      Ranges.atMost("the size of a bit field", CatalogShards.COUNT / Byte.SIZE, known.size());
      Ranges.atMost("the size of a bit field", CatalogShards.COUNT / Byte.SIZE, waiting.size());
      Ranges.atMost("the size of a bit field", CatalogShards.COUNT / Byte.SIZE, lacking.size());
    }
  }

  /** What a node is about to do. */
  enum NodePlan {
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
   * @param isAccepted false if the shard lacks the previous report, and needs a full one
   * @param notices on all copies, changed or not, except those of visible blobs that stay as they
   *     are
   */
  record Instructions(
      boolean isAccepted,
      long leaderToken,
      List<Assignment> assigned,
      List<Notice> notices,
      Reliance reliance)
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
   * @param isAdditional whether the blob is new or gets more copies, as opposed to a repair
   * @param token the label of the token that has created the blob
   */
  record Assignment(
      BlobId id, long ticket, boolean isUrgent, boolean isAdditional, long length, String token) {
    public Assignment {
      Ranges.within("length", length, 0, KringleBlobs.MAX_LENGTH);
      Grant.checkLabel(token);
    }
  }

  /** Announces the sender to the tracker, which responds with a sample of {@link Peers}. */
  record Announce(BlobId id, boolean isComplete, boolean isDialable) implements BlobMessage {}

  /** Asks the tracker for the peers of a blob, without announcing the sender. */
  record ListPeers(BlobId id) implements BlobMessage {}

  /** Asks the owner of an id for the nodes that are closest to the id. */
  record FindCandidates() implements BlobMessage {}

  /** Asks a node for the members that it knows at first hand, absent ones included. */
  record ListKnownMembers() implements BlobMessage {}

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

  /**
   * Tells a holder that a blob is visible, so that its copy is no longer provisional. The {@link
   * Outcome} says whether the node has recorded that for a complete copy.
   */
  record Establish(BlobId id) implements BlobMessage {}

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
