package io.kringle.replication.internal;

import io.kringle.replication.ArcStorage;
import io.kringle.replication.Ledgers;
import io.kringle.replication.ReplicationConfig;
import io.kringle.replication.SpaceLevel;
import io.kringle.replication.StorageSpace;
import io.kringle.replication.messages.ArcMeta;
import io.kringle.replication.messages.Configuration;
import io.kringle.replication.messages.Entry;
import io.kringle.replication.messages.Merging;
import io.kringle.replication.messages.PastMerge;
import io.kringle.replication.messages.PastSplit;
import io.kringle.replication.messages.ReplicationMessage;
import io.kringle.ring.Arc;
import io.kringle.ring.Codec;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.ring.RingView;
import io.kringle.ring.World;
import io.kringle.routing.Routing;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** What the replicas of one node share. */
public final class ReplicationContext {
  /** About 146 years, so that differences of two times do not overflow. */
  private static final Duration MAX_TIMEOUT = Duration.ofNanos(Long.MAX_VALUE / 2);

  public final World world;
  public final Codec codec;
  public final RingView ring;
  public final Routing routing;
  public final ReplicationConfig config;
  public final ArcStorage storage;
  public final Journal journal;
  public final Replicas replicas;

  /** Listens to the ledgers that this node leads. */
  private Ledgers.Desk desk = new NoOpLedgerListener();

  /** Answers for the item collections that this node leads. */
  public final CollectionHandlers collectionHandlers = new CollectionHandlers();

  public final ReplicationCounters counters = new ReplicationCounters();
  public final RemovedReplicas removedReplicas;
  public final MemberLiveness liveness;
  public final MemberDisks memberDisks;
  public final DoubtedMembers doubtedMembers = new DoubtedMembers(this);

  /** The peers that are about to leave for good; this node may be one of them. */
  public final LeavingPeers leavingPeers = new LeavingPeers();

  /** Members that are away for a while, or about to go; this node included. */
  public final Absences absences = new Absences();

  /** When a leaf was first seen to be dead; its place is kept for a while. */
  public final Map<Id, Long> deadSince = new TreeMap<>();

  /** Of this node's disk, as of the last tick. */
  private StorageSpace space = StorageSpace.Disk.of(SpaceLevel.OK);

  private PromiseGate promises = this::transmit;

  /** The node's replicas, as one of them needs the others. */
  public interface Replicas {
    /**
     * Begins a replica. Its metadata is stored, or about to be.
     *
     * @param campaigns whether it stands for election at once
     */
    void begin(long arc, ArcMeta meta, boolean campaigns);

    /** Whether no replica but that of {@code but} has any of an arc. */
    boolean isFree(Arc arc, long but);

    /**
     * Whether it is known that this merge will never come: the left arc has gone on in a later
     * term, or has ended otherwise.
     *
     * @param right the arc that waits for it
     * @param border the first id of that
     */
    boolean isAbandoned(Merging merging, long right, Id border);

    /** Two arcs are merged, as this node's replica of the left one has just applied. */
    void merge(PastMerge merge, Entry.CommitMerge entry);

    /**
     * Two arcs have been merged, of which this node may have replicas still.
     *
     * @param arc one of them
     * @param splits which that had been through
     */
    void merged(PastMerge merge, long arc, List<PastSplit> splits);

    /** The replica is gone from storage. */
    void forget(long arc);

    /** Whether a node of this id and incarnation is a member of any of their groups. */
    boolean isGroupMember(Id id, long incarnation);
  }

  /** Sends promises, once they may be made. */
  public interface PromiseGate {
    void send(Peer member, ReplicationMessage.Promise promise);
  }

  public ReplicationContext(
      World world,
      Codec codec,
      RingView ring,
      Routing routing,
      ReplicationConfig config,
      ArcStorage storage,
      Replicas replicas) {
    this.world = world;
    this.codec = codec;
    this.ring = ring;
    this.routing = routing;
    this.config = config;
    this.storage = storage;
    this.replicas = replicas;
    this.journal = new Journal(world, storage);
    this.removedReplicas = new RemovedReplicas(codec);
    this.liveness = new MemberLiveness(ring);
    this.memberDisks = new MemberDisks(codec, replicas::isGroupMember);
  }

  /** Has promises go through a gate from now on. */
  public void setPromiseGate(PromiseGate gate) {
    promises = gate;
  }

  /** Hears of items of the ledgers that are led here. */
  public Ledgers.Desk desk() {
    return desk;
  }

  public void tellItemsTo(Ledgers.Desk newDesk) {
    desk = newDesk;
  }

  /** This node leads an arc from now on, or does no more. */
  public void leadershipChanged() {
    desk.changed();
    collectionHandlers.leadershipChanged();
  }

  /** Returns the space of this node's storage, as of the last tick or write. */
  public StorageSpace space() {
    return space;
  }

  public void setSpace(StorageSpace measured) {
    space = measured;
  }

  /** Returns which writes this node's storage accepts. */
  public SpaceLevel spaceLevel() {
    return space.level();
  }

  public Peer self() {
    return ring.self();
  }

  /** When such a time from now on is over; one of more than 146 years counts as 146 years. */
  public long deadline(Duration timeout) {
    Duration counted = timeout.compareTo(MAX_TIMEOUT) < 0 ? timeout : MAX_TIMEOUT;
    return world.now() + counted.toNanos();
  }

  public boolean isSelf(Peer peer) {
    return Configuration.same(peer, ring.self());
  }

  /** Whether this member is not there: dead, away for a while, or its disk lost. */
  public boolean isGone(Peer member) {
    return !isSelf(member) && (ring.isFailed(member.id()) || hasLostDisk(member) || isAway(member));
  }

  /** Whether the member has said that it goes away for a while, and the ring misses it by now. */
  public boolean isAway(Peer member) {
    return absences.contains(member) && !ring.leafSet().contains(member.id());
  }

  /** Whether the ring misses a member that went away for a while, and whose time is not over. */
  public boolean isAwaited(Peer member) {
    return absences.hasNotice(member)
        && !ring.leafSet().contains(member.id())
        && absences.remaining(member, world.now()).isPresent();
  }

  /** Whether the member is about to go, or has gone; nothing is handed over to it. */
  public boolean isDeparting(Peer member) {
    return absences.contains(member) || isLeaving(member);
  }

  /** Whether a node of this id lives with another disk, so that this member never comes back. */
  public boolean hasLostDisk(Peer member) {
    Optional<Peer> now = ring.find(member.id());
    return now.isPresent()
        && now.get().incarnation() != member.incarnation()
        && !ring.isFailed(member.id());
  }

  /** Whether a member that is dead or away is still expected back. */
  public boolean isExpectedBack(Peer member) {
    if (isLeaving(member)) {
      return false;
    }
    if (isAwaited(member)) {
      return true;
    }
    if (!ring.isFailed(member.id())) {
      return false;
    }
    long since = deadSince.computeIfAbsent(member.id(), id -> world.now());
    return world.now() - since < config.replaceAfter().toNanos();
  }

  public boolean isLeaving(Peer member) {
    return leavingPeers.contains(member);
  }

  /**
   * Sends to where the member listens nowadays, as far as that is known. What promises something
   * waits until this node knows that its disk has all that it promised before.
   */
  public void send(Peer member, ReplicationMessage message) {
    if (message instanceof ReplicationMessage.Promise promise) {
      promises.send(member, promise);
    } else {
      transmit(member, message);
    }
  }

  /** Sends whatever it is. */
  public void transmit(Peer member, ReplicationMessage message) {
    Optional<Peer> now = ring.find(member.id());
    if (now.isEmpty()) {
      world.send(member, message);
    } else if (now.get().incarnation() == member.incarnation()) {
      world.send(now.get(), message);
    }
  }
}
