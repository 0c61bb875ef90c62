package io.kringle.replication.context;

import io.kringle.common.BoundedMap;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.LeaderMemory;
import io.kringle.replication.SpaceLevel;
import io.kringle.replication.StorageSpace;
import io.kringle.replication.WritePressure;
import io.kringle.replication.messages.ReplicationMessage;
import io.kringle.replication.messages.stored.ArcMeta;
import io.kringle.replication.messages.stored.CommittedTerms;
import io.kringle.replication.messages.stored.Configuration;
import io.kringle.replication.messages.stored.DiskState;
import io.kringle.replication.messages.stored.Entry;
import io.kringle.replication.messages.stored.EntryWriter;
import io.kringle.replication.messages.stored.Merging;
import io.kringle.replication.messages.stored.PastMerge;
import io.kringle.replication.messages.stored.PastSplit;
import io.kringle.replication.messages.stored.RowChange;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

/** Holds the services and state that all replicas of one node share. */
public final class ReplicationContext extends RequestContext {

  private static final int MAX_DEPARTED = 64;

  public final ReplicaCounts replicaCounts;
  public final ArcStorage storage;
  public final Journal journal;
  public final WaitingRequests waiting;

  public final PressureMonitor pressure;
  public final LeaderMemory leaderMemory;

  public final BackgroundReads background;
  public final KeyIndex keyIndex;

  public final Replicas replicas;

  public final Counters counters = new Counters();
  public final SpaceShares spaceShares = new SpaceShares();
  public final RemovedReplicas removedReplicas;
  public final MemberLiveness liveness;
  public final MemberDisks memberDisks;
  public final Doubts doubts;
  public final UnreadableRecords unreadable;

  /** The peers that are leaving permanently, possibly including this node. */
  public final LeavingPeers leavingPeers = new LeavingPeers();

  /** The members that are temporarily absent or about to be, including this node. */
  public final Absences absences = new Absences();

  /** The total size of the stored values that this node's leaders have read to decide writes. */
  public long valueBytesRead;

  /** When each recent leaf departed, whether or not it shared a group with this node. */
  private final Map<Peer, Long> departedAt = new BoundedMap<>(MAX_DEPARTED);

  private final List<Runnable> leadershipListeners = new ArrayList<>();
  private final List<Consumer<Arc>> replacementListeners = new ArrayList<>();
  private final List<RowListener> rowListeners = new ArrayList<>();
  private Consumer<Id> writeListener = id -> {};
  private OptionalLong lastLowSpaceAt = OptionalLong.empty();
  private StorageSpace space = StorageSpace.Disk.of(SpaceLevel.OK);

  private PromiseGate promises = this::transmit;

  /** Counts replication events since the start of the node, for its metrics. */
  public static final class Counters {
    public long elections;
    public long applied;
    public long snapshots;
    public long sent;
    public long damaged;
    public long recovered;
    public long suspensions;
  }

  /** Gives a replica access to the other replicas of its node. */
  public interface Replicas {
    /** Starts a replica whose metadata is stored, or about to be; it may campaign immediately. */
    void begin(long arc, ArcMeta meta, boolean campaigns);

    /**
     * Whether no replica other than {@code but} overlaps the arc, nor one that is being set aside.
     */
    boolean isFree(Arc arc, long but);

    /**
     * Whether a merge can no longer happen, because the left arc has reached a later term or ended
     * otherwise. {@code right} is the waiting arc, and {@code border} its first id.
     */
    boolean isAbandoned(Merging merging, long right, Id border);

    /** Carries out a merge that the local replica of the left arc has just applied. */
    void merge(PastMerge merge, Entry.CommitMerge entry);

    /** Starts the lineage of the {@link Entry.Resume} that a replica has just applied. */
    void resume(long arc, Entry.Resume entry);

    /** Handles the news that {@code arc}, with these past splits, was merged. */
    void merged(PastMerge merge, long arc, List<PastSplit> splits, List<CommittedTerms> histories);

    /** Unregisters a replica that was deleted from storage. */
    void forget(long arc);

    /** Whether this incarnation of a node is a member of any local group. */
    boolean isGroupMember(Id id, long incarnation);

    /** Keeps the data of a replica for the operator, in the batch that removes the replica. */
    void setAside(long arc, ArcStorage.Batch batch);

    /** Whether the data of a removed replica still occupies a part of the range. */
    boolean isSettingAside(Arc range);

    /** Whether this node keeps the data of any removed replica. */
    boolean hasSetAside();
  }

  /** Receives the rows that a replica, leader or not, has changed by applying an entry. */
  public interface RowListener {
    void applied(Arc range, long index, Entry.Rows entry);
  }

  /** Sends the messages that promise durable state to another replica. */
  public interface PromiseGate {
    void send(Peer member, ReplicationMessage.Promise promise);

    /** Returns the current state of the disk. A promise that carries it is sent without a copy. */
    default Optional<DiskState> disk() {
      return Optional.empty();
    }
  }

  public ReplicationContext(RequestContext shared, ArcStorage storage, Replicas replicas) {
    super(shared);
    this.replicaCounts = new ReplicaCounts(config.replicas());
    this.storage = storage;
    this.replicas = replicas;

    this.journal = new Journal(world, storage);
    this.pressure = new PressureMonitor(world, storage);

    this.background = new BackgroundReads(world, storage, codec);
    this.keyIndex = new KeyIndex(this);
    this.waiting = new WaitingRequests(storage, callers);
    this.leaderMemory = new LeaderMemory(world);
    this.removedReplicas = new RemovedReplicas(codec);
    this.liveness = new MemberLiveness(ring);
    this.doubts = new Doubts(storage, codec);
    this.unreadable = new UnreadableRecords(codec);
    this.memberDisks = new MemberDisks(codec, replicas::isGroupMember);
  }

  public Optional<DiskState> disk() {
    return promises.disk();
  }

  public void setPromiseGate(PromiseGate gate) {
    promises = gate;
  }

  /** Adds a listener for changes of the ranges that this node serves as their leader. */
  public void onLeadershipChanged(Runnable listener) {
    leadershipListeners.add(listener);
  }

  public void leadershipChanged() {
    leadershipListeners.forEach(Runnable::run);
  }

  /** Adds a listener for ranges whose data has changed otherwise than by applying their log. */
  public void onDataReplaced(Consumer<Arc> listener) {
    replacementListeners.add(listener);
  }

  public void dataReplaced(Arc range) {
    replacementListeners.forEach(listener -> listener.accept(range));
  }

  public void onRowsApplied(RowListener listener) {
    rowListeners.add(listener);
  }

  /** Sets the listener for the id of each row that is written, from a log or from another node. */
  public void onRowWritten(Consumer<Id> listener) {
    writeListener = listener;
  }

  void rowWritten(Id id) {
    writeListener.accept(id);
  }

  /** Adds the changes of an entry within a range to a batch, and returns their approximate size. */
  public int write(Entry.Rows entry, long index, Arc range, ArcStorage.Batch batch) {
    for (int i = 0; i < entry.rows().size(); i++) {
      rowWritten(entry.rows().get(i).id());
      if (entry.rows().get(i).has(RowChange.NEW_ENTRIES)) {
        keyIndex.entryAdded();
      }
    }
    for (int i = 0; i < entry.groups().size(); i++) {
      rowWritten(entry.groups().get(i).id());
    }
    return EntryWriter.write(entry, index, range, codec, batch);
  }

  public void rowsApplied(Arc range, long index, Entry.Rows entry) {
    for (int i = 0; i < rowListeners.size(); i++) {
      rowListeners.get(i).applied(range, index, entry);
    }
  }

  public StorageSpace space() {
    return space;
  }

  public void setSpace(StorageSpace measured, long storedBytes) {
    space = measured;
    spaceShares.measured(measured, storedBytes);
    if (isSpaceLow()) {
      noteLowSpace();
    }
  }

  /** Whether this node should release what it keeps only as an optimization. */
  public boolean isSpaceLow() {
    return space.isLow() || spaceShares.isShort();
  }

  /** Notes that this node, or a member of an arc that it leads, is low on space. */
  public void noteLowSpace() {
    lastLowSpaceAt = OptionalLong.of(world.now());
  }

  /** The node remembers this, not a leader, because a change of free space moves leadership. */
  public boolean wasSpaceLowWithin(Duration time) {
    return lastLowSpaceAt.isPresent() && world.now() - lastLowSpaceAt.getAsLong() < time.toNanos();
  }

  public SpaceLevel spaceLevel() {
    return space.level();
  }

  /** Whether background work, such as a snapshot, may write now. */
  public boolean acceptsBulkWrites() {
    return spaceLevel() != SpaceLevel.FULL && pressure.level() != WritePressure.STALLED;
  }

  public boolean isSelf(Peer peer) {
    return Configuration.same(peer, ring.self());
  }

  /** Whether this incarnation of a node is a member of any local group. */
  public boolean isGroupMember(Peer peer) {
    return replicas.isGroupMember(peer.id(), peer.incarnation());
  }

  /** Whether a member is dead, absent, or has lost its disk. */
  public boolean isGone(Peer member) {
    return !isSelf(member) && (ring.isFailed(member.id()) || hasLostDisk(member) || isAway(member));
  }

  /** Whether a member has announced an absence, and has left the leaf set. */
  public boolean isAway(Peer member) {
    return absences.contains(member) && !ring.leafSet().contains(member.id());
  }

  /** Whether a member is absent from the leaf set, and not yet overdue. */
  public boolean isAwaited(Peer member) {
    return absences.hasNotice(member)
        && !ring.leafSet().contains(member.id())
        && absences.remaining(member, world.now()).isPresent();
  }

  /** Whether a member is stopping or leaving, so that it must not get the leadership. */
  public boolean isDeparting(Peer member) {
    return absences.contains(member) || isLeaving(member);
  }

  /** Whether a node is this one, or is presumed alive with the same disk. */
  public boolean isPresent(Peer member) {
    return isSelf(member) || (!isGone(member) && liveness.isReachable(member));
  }

  /** Whether a node is present, and neither stopping nor leaving. */
  public boolean stays(Peer member) {
    return isPresent(member) && !isDeparting(member);
  }

  /** Whether a group lacks a majority now, or once its stopping and leaving voters are gone. */
  public boolean isLosingMajority(Configuration group) {
    return group.voters().stream().filter(this::stays).count() < group.majority();
  }

  /** Counts the voters that stay, besides this node. */
  public long countOthersStaying(Configuration group) {
    return group.voters().stream().filter(voter -> !isSelf(voter) && stays(voter)).count();
  }

  /** Whether a majority of a group's voters is present, so that it can change its members. */
  public boolean hasMajority(Configuration group) {
    return group.voters().stream().filter(this::isPresent).count() >= group.majority();
  }

  /** Whether any leaf stays, and so could take something over from this node. */
  public boolean hasStayingPeer() {
    return ring.leafSet().peers().stream().anyMatch(this::stays);
  }

  /** Stops waiting for the stopped nodes, because a new member can take their place. */
  public void endAbsences() {
    absences.endAll(ring.leafSet(), world.now());
    departedAt.clear();
  }

  /** Whether the member's id is alive with another disk, so that the member cannot return. */
  public boolean hasLostDisk(Peer member) {
    return ring.latest(member).incarnation() != member.incarnation() && !ring.isFailed(member.id());
  }

  /** Whether a dead or absent member is still expected back. */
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
    long since = liveness.deadSince(member, world.now());
    return world.now() - since < config.replaceAfter().toNanos();
  }

  public void noteDeparture(Peer leaf) {
    departedAt.put(leaf, world.now());
  }

  /** Returns the former leaves that may be restarting. The ring forgets those that have left. */
  public List<Peer> absentLeaves() {
    long since = world.now() - config.stop().keepPlace().toNanos();
    departedAt.values().removeIf(at -> at < since);
    departedAt.keySet().removeIf(leaf -> ring.leafSet().contains(leaf.id()));
    return departedAt.keySet().stream().filter(leaf -> ring.find(leaf.id()).isPresent()).toList();
  }

  public boolean isLeaving(Peer member) {
    return leavingPeers.contains(member);
  }

  /** Returns a member at its current address. A configuration keeps the one at which it joined. */
  public Peer current(Peer member) {
    return ring.find(member.id()).filter(now -> Configuration.same(now, member)).orElse(member);
  }

  /**
   * Sends to the member's current address. A promise waits until this node knows that its disk
   * still has all earlier promises.
   */
  public void send(Peer member, ReplicationMessage message) {
    if (message instanceof ReplicationMessage.Promise promise) {
      promises.send(member, promise);
    } else {
      transmit(member, message);
    }
  }

  /** Sends to each of the members, except to this node. */
  public void sendToOthers(List<Peer> members, ReplicationMessage message) {
    members.stream().filter(member -> !isSelf(member)).forEach(member -> send(member, message));
  }

  /** Sends to the leaves that share no group with this node. */
  public void sendToOtherLeaves(ReplicationMessage message) {
    sendToOthers(
        ring.leafSet().peers().stream().filter(leaf -> !isGroupMember(leaf)).toList(), message);
  }

  /** Sends a message, bypassing the promise gate. */
  public void transmit(Peer member, ReplicationMessage message) {
    Peer now = ring.latest(member);
    if (now.incarnation() == member.incarnation()) {
      world.send(now, message);
    }
  }
}
