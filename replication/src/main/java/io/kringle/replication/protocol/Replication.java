package io.kringle.replication.protocol;

import io.kringle.RecoveryConsent;
import io.kringle.common.Bytes;
import io.kringle.common.Result;
import io.kringle.replication.ArcHealth;
import io.kringle.replication.ArcStatus;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.Backups;
import io.kringle.replication.Integrity;
import io.kringle.replication.ItemCollections;
import io.kringle.replication.Ledgers;
import io.kringle.replication.Records;
import io.kringle.replication.Recovery;
import io.kringle.replication.ReplicationConfig;
import io.kringle.replication.ReplicationStats;
import io.kringle.replication.SuspendedCollections;
import io.kringle.replication.UnavailableArc;
import io.kringle.replication.arcs.ArcHealthCheck;
import io.kringle.replication.arcs.DiskCheck;
import io.kringle.replication.arcs.DiskGossip;
import io.kringle.replication.arcs.InitialReplicas;
import io.kringle.replication.arcs.Merger;
import io.kringle.replication.arcs.Merges;
import io.kringle.replication.arcs.NewerVoterSets;
import io.kringle.replication.arcs.PeerDiskCheck;
import io.kringle.replication.arcs.RaftGroup;
import io.kringle.replication.arcs.RaftGroups;
import io.kringle.replication.arcs.Recoveries;
import io.kringle.replication.arcs.RecoveryFencing;
import io.kringle.replication.arcs.ReplicaCreation;
import io.kringle.replication.arcs.RingObserver;
import io.kringle.replication.arcs.SenderVerification;
import io.kringle.replication.arcs.SpaceMonitor;
import io.kringle.replication.arcs.StaleReplicaCheck;
import io.kringle.replication.arcs.StorageRecovery;
import io.kringle.replication.arcs.UnderReplication;
import io.kringle.replication.arcs.leader.ArcLeader;
import io.kringle.replication.arcs.transfer.SnapshotTransfers;
import io.kringle.replication.backup.BackupServer;
import io.kringle.replication.backup.SetAsideReplica;
import io.kringle.replication.context.ReplicationContext;
import io.kringle.replication.context.RequestContext;
import io.kringle.replication.messages.DiskMessage;
import io.kringle.replication.messages.ElectionMessage;
import io.kringle.replication.messages.MemberMessage;
import io.kringle.replication.messages.RecoveryMessage;
import io.kringle.replication.messages.ReplicationMessage;
import io.kringle.replication.messages.stored.AppliedEntries;
import io.kringle.replication.messages.stored.ArcMarks;
import io.kringle.replication.messages.stored.ArcMeta;
import io.kringle.replication.messages.stored.Configuration;
import io.kringle.replication.messages.stored.DiskReport;
import io.kringle.replication.messages.stored.LostWrites;
import io.kringle.replication.messages.stored.RemovedReplica;
import io.kringle.replication.messages.stored.UnreadableRanges;
import io.kringle.replication.raft.Leadership;
import io.kringle.replication.raft.Replica;
import io.kringle.replication.requests.OperationClient;
import io.kringle.replication.requests.OperationServer;
import io.kringle.ring.Arc;
import io.kringle.ring.Codec;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.RingView;
import io.kringle.ring.World;
import io.kringle.routing.Routing;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Replicates a node's data, with one Raft group per arc. The groups follow changes of the ring in
 * safe single steps. The ring says which node should own an arc; the arc's group decides which node
 * leads it.
 *
 * <p>Like every protocol, it runs one step at a time. The replicas of one node never overlap. Every
 * promise to another node, and every reply to a caller, is durable first.
 */
public final class Replication {
  private static final Duration TICK = Duration.ofMillis(500);

  final RaftGroups groups = new RaftGroups();

  final ReplicationContext node;

  private final SnapshotTransfers transfers;
  private final NewerVoterSets laterVoters;
  private final DiskCheck diskCheck;
  private final PeerDiskCheck peerDisks;
  private final SenderVerification verification;
  private final OperationServer server;
  private final ReplicaCreation creation;
  private final StaleReplicaCheck staleReplicas;
  private final UnderReplication underReplication;
  private final SpaceMonitor spaceMonitor;
  final Merges merges;
  private final Merger merger;
  private final RecoveryFencing fencing;
  final Recoveries recoveries;
  private final Handover handover;
  private final InitialReplicas initialReplicas;
  private final DiskGossip diskGossip;
  final AllSubjects subjects;
  private final BackupServer backupServer;
  private Optional<StorageRecovery> storageRecovery = Optional.empty();
  private boolean hasStarted;

  /** Creates the protocol, which does nothing before {@link #start}. */
  public Replication(
      World world,
      Codec codec,
      RingView ring,
      Routing routing,
      ReplicationConfig config,
      ArcStorage storage) {
    this.node =
        new ReplicationContext(
            new RequestContext(world, codec, ring, routing, config),
            storage,
            new ReplicaRegistry(this));
    this.transfers = new SnapshotTransfers(world, config.transfer());
    this.staleReplicas = new StaleReplicaCheck(node, groups.byArc());
    this.verification = new SenderVerification(node, staleReplicas);
    this.laterVoters = new NewerVoterSets(node);
    this.diskCheck = new DiskCheck(node, groups.byArc(), laterVoters::of);
    this.peerDisks = new PeerDiskCheck(node, groups.all(), diskCheck);
    node.setPromiseGate(diskCheck);
    this.server = new OperationServer(node, groups);
    this.handover = new Handover(node, groups);
    this.creation =
        new ReplicaCreation(
            node,
            groups.byArc(),
            verification,
            this::adoptOffered,
            staleReplicas,
            handover.decommission);
    this.underReplication = new UnderReplication(node);
    this.spaceMonitor = new SpaceMonitor(node, groups);
    this.merges = new Merges(node, groups.byArc(), staleReplicas);
    this.merger = new Merger(node, groups);
    this.fencing = new RecoveryFencing(node, groups.byArc(), verification);
    this.recoveries = new Recoveries(node, groups.byArc(), this::adopt);
    this.initialReplicas = new InitialReplicas(node, groups.all());
    this.diskGossip = new DiskGossip(node);
    this.subjects = new AllSubjects(new OperationClient(node, () -> server));
    this.backupServer = subjects.register();
  }

  /** Recovers the replicas from storage, and starts listening. Call it once, first. */
  public void start() {
    node.keyIndex.load();
    node.dataReplaced(Arc.CIRCLE);
    List<AppliedEntries.Position> applied = List.of();
    for (ArcStorage.Meta stored : node.storage.metas()) {
      Message meta = node.codec.decode(stored.meta().array());
      switch (meta) {
        case RemovedReplica removed -> node.removedReplicas.restore(stored.arc(), removed);
        case SetAsideReplica kept -> subjects.setAside().restore(stored.arc(), kept);
        case LostWrites lost -> node.doubts.restore(lost);
        case UnreadableRanges ranges -> node.unreadable.restore(ranges);
        case AppliedEntries entries -> applied = entries.positions();
        case DiskReport.All heard -> {
          node.memberDisks.restore(heard);
          node.spaceShares.restore(heard.charges());
        }
        default -> {
          RaftGroup group = adopt(stored.arc(), (ArcMeta) meta);
          group.recover();
          group.election.begin();
        }
      }
    }
    groups.all().forEach(RaftGroup::repairUnreadable);
    trackApplied(applied);
    diskCheck.begin();
    initialReplicas.begin();
    hasStarted = true;
    server.listen();
    subjects.hints().listen();
    node.ring.listen(new RingObserver(node, groups, fencing));
    node.ring.listen(merger);
    spaceMonitor.start();
    node.world.after(TICK, this::tick);
  }

  private void trackApplied(List<AppliedEntries.Position> stored) {
    for (AppliedEntries.Position position : stored) {
      Optional.ofNullable(groups.byArc().get(position.arc()))
          .ifPresent(group -> group.replica.appliedBefore(position));
    }
    node.storage.writeBeforeReplayable(
        AppliedEntries.META_KEY,
        () -> {
          var positions = groups.all().stream().map(group -> group.replica.lastApplied()).toList();
          return Bytes.of(node.codec.encode(new AppliedEntries(positions)));
        });
  }

  /** Whether this node has any replica. */
  public boolean hasReplicas() {
    return !groups.all().isEmpty();
  }

  /**
   * Creates the first arc of a new ring: the whole circle, with this node as the only voter.
   *
   * @throws IllegalStateException if this node already has a replica
   */
  public void bootstrap() {
    if (hasReplicas()) {
      throw new IllegalStateException(
          "cannot bootstrap a new ring: this node already has replicas");
    }
    node.doubts.clear(Arc.CIRCLE);
    Configuration alone = Configuration.first(Arc.CIRCLE, node.self());
    ArcMeta meta = ArcMeta.startingAt(alone, 0, 0, ArcMarks.NONE, 0);
    adopt(Replica.FIRST_ARC, meta).election.campaignNow();
  }

  /**
   * Handles a message from another member. Messages before {@link #start} are dropped: without its
   * records this node would reply as if it had lost its disk.
   */
  public void received(Peer from, ReplicationMessage message) {
    if (!hasStarted) {
      return;
    }
    if (message instanceof ReplicationMessage.Promise promise
        && !peerDisks.isReliable(from, promise)) {
      return;
    }
    RaftGroup group = groups.byArc().get(message.arc());
    if (message instanceof DiskMessage.RestartNotice returned) {
      peerDisks.onRestartNotice(from, returned);
    } else if (message instanceof DiskMessage.RestartReply recalled) {
      diskCheck.onRestartReply(from, recalled);
    } else if (message instanceof DiskMessage.DiskReports heard) {
      diskGossip.received(from, heard);
    } else if (message instanceof RecoveryMessage.Recovered recovered) {
      fencing.received(from, recovered);
    } else if (message instanceof RecoveryMessage ofSurvey) {
      recoveries.received(from, ofSurvey);
    } else if (message instanceof MemberMessage.AwayReply noted) {
      handover.plannedAbsence.onReply(from, noted);
    } else if (message instanceof MemberMessage.Newcomer) {
      if (node.ring.leafSet().contains(from.id())) {
        node.endAbsences();
      }
    } else if (group == null) {
      fencing.onUnknownArc(from, message);
      creation.received(from, message);
    } else if (fencing.isSameLineage(group, from, message)) {
      if (message instanceof ReplicationMessage.Promise promise) {
        group.availability.heard(from, promise.integrity());
      }
      verification.received(group, from, message);
      if (diskCheck.isStalled(group.replica.arc) && verification.isKnown(group, from)) {
        laterVoters.query(group, from);
      }
    } else if (message instanceof ElectionMessage.RequestVote request
        && request.generation() > group.replica.generation()
        && group.replica.integrity() == Integrity.DIVERGED) {
      creation.voteWithoutLog(from, request);
    }
  }

  /**
   * Sets the task that restarts the node when its storage has failed and can be opened again.
   * Without one, each replica stops at its next write, and stays so.
   *
   * @param restart called at most once
   */
  public void onStorageRecovered(Runnable restart) {
    storageRecovery = Optional.of(new StorageRecovery(node, groups, restart));
  }

  /** Returns the error that has stopped this node's storage, if any. */
  public Optional<String> storageFailure() {
    return node.storage.failure();
  }

  /** Describes why this node's disk counts as slow, if it does. */
  public Optional<String> slowDisk() {
    return node.pressure.symptom();
  }

  /** Returns how long a commit takes, or has taken so far, if the disk is slow. */
  public Optional<Duration> slowCommits() {
    return node.storage.slowCommits();
  }

  /** Describes why this node's votes do not count, while it recovers from lost writes. */
  public Optional<String> diskProblem() {
    return diskCheck.problem();
  }

  /** Returns what this node adds to its storage's sequence number; it rises with each loss. */
  public long sequenceOffset() {
    return node.doubts.offset();
  }

  /** Returns another node's highest storage sequence number that is persisted here, or 0. */
  public long durableSequenceOf(Peer other) {
    return node.memberDisks.durableSequenceOf(other);
  }

  /** Handles a lost connection: pings the peer if a local replica follows it. */
  public void unreachable(Peer peer) {
    for (RaftGroup group : List.copyOf(groups.all())) {
      if (group.replica.leader().filter(leader -> leader.id().equals(peer.id())).isPresent()) {
        group.election.pingLeader();
      }
    }
  }

  /** Whether this node has voted in all arcs that belong on it at one time since its start. */
  public boolean hasInitialReplicas() {
    return initialReplicas.isComplete();
  }

  /** Whether the ring is new, and {@linkplain Replica#isFounding takes no write yet}. */
  public boolean isFounding() {
    return groups.all().stream().anyMatch(group -> group.replica.isFounding());
  }

  /** Whether a group counts on this node as a voter, although it lacks the group's records. */
  public boolean lacksRecords() {
    return groups.all().stream()
        .map(group -> group.replica)
        .anyMatch(each -> each.configuration().votes(node.self()) && !each.hasAllRecords());
  }

  /** Returns the setting {@code replicas}. */
  public int replicas() {
    return node.config.replicas();
  }

  /** Notes the setting {@code replicas} of a leaf. */
  public void learnReplicas(Peer leaf, int replicas) {
    node.replicaCounts.learn(leaf, replicas);
  }

  /** Whether no local replica has any data, in its storage or in its log. */
  public boolean isEmpty() {
    return groups.all().stream().noneMatch(RaftGroup::holdsData);
  }

  private void tick() {
    long since = node.world.now() - node.config.stop().within().toNanos();
    node.leavingPeers.expire(node.ring.leafSet(), since);
    node.absences.expire(node.ring.leafSet(), since);
    storageRecovery.ifPresent(StorageRecovery::tick);
    spaceMonitor.tick();
    initialReplicas.tick();
    node.liveness.retainOnly(node::isGroupMember);
    for (RaftGroup group : List.copyOf(groups.all())) {
      if (group.replica.isAlive()) {
        group.election.checkLeader();
        if (group.replica.integrity() != Integrity.INTACT) {
          group.election.askForHeartbeat();
        }
        group.leadership().ifPresent(Leadership::reconcile);
        group.availability.probe();
        group.availability.check();
      }
    }
    underReplication.check(groups.all());
    verification.expire();
    laterVoters.retain(diskCheck::isStalled);
    staleReplicas.checkAll();
    merger.check();
    fencing.check();
    subjects.hints().tick();
    subjects.transactions.recoverOverdue();
    // Earlier writes would raise the sequence number by which the check detects an old disk.
    if (hasReplicas() && diskCheck.hasPassed()) {
      node.keyIndex.maintain();
      subjects.indexes().maintain();
      node.pressure.probe();
      node.memberDisks.setCharges(node.spaceShares.charges());
    }
    diskGossip.send(groups.all());
    node.memberDisks.save(node.storage);
    node.world.after(TICK, this::tick);
  }

  /** Returns the access to the ring's data. */
  public AllSubjects subjects() {
    return subjects;
  }

  public Records records() {
    return subjects.records();
  }

  public Ledgers ledgers() {
    return subjects.ledgers();
  }

  /** Returns a warning that names the token that is filling the last of this node's space. */
  public Optional<String> spaceWarning() {
    return node.spaceShares.warning();
  }

  public ItemCollections collections() {
    return subjects.collections();
  }

  public SuspendedCollections suspended() {
    return subjects.suspended();
  }

  public Backups backups() {
    return subjects.backups();
  }

  public Handover handover() {
    return handover;
  }

  /**
   * Surveys an arc that has lost its majority and, with consent, forces the local replica to
   * continue alone: see {@link Recovery}. Other arcs are not affected.
   *
   * @param arc the {@link ArcStatus#number}
   * @param done the report; {@code INVALID} if this node has no replica of the arc, {@code
   *     OVERLOADED} during another survey
   */
  public void recover(long arc, RecoveryConsent consent, Consumer<Result<Recovery>> done) {
    recoveries.recover(arc, consent, done);
  }

  /** Returns the local arcs that no leader currently serves, ordered by number. */
  public List<UnavailableArc> unavailableArcs() {
    return groups.all().stream().flatMap(group -> group.availability.report().stream()).toList();
  }

  /** Returns how many arcs this node leads whose recovery may have lost writes, until dismissed. */
  public long arcsWithPossibleLoss() {
    return groups.all().stream()
        .filter(group -> group.replica.isLeader() && group.replica.marks().possibleLoss() != 0)
        .count();
  }

  /** Returns the health of each arc kept here, without reading any records. */
  public List<ArcHealth> arcHealth() {
    return groups.all().stream().map(ArcHealthCheck::of).toList();
  }

  /** Returns the metrics of this node. */
  public ReplicationStats stats() {
    int leading = 0;
    int broken = 0;
    int pending = 0;
    for (RaftGroup group : groups.all()) {
      leading += group.replica.isLeader() ? 1 : 0;
      broken += group.replica.isBroken() ? 1 : 0;
      pending += group.leader().map(ArcLeader::pending).orElse(0);
    }
    return new ReplicationStats(
        groups.all().size(),
        leading,
        broken,
        pending,
        node.counters.elections,
        node.counters.applied,
        node.counters.snapshots,
        node.counters.sent,
        node.counters.damaged,
        node.counters.recovered,
        backupServer.openSnapshots(),
        groups.countClosed(),
        groups.criticalZones(),
        node.space(),
        node.pressure.total());
  }

  /** Checks the invariants that hold between steps; throws IllegalStateException otherwise. */
  public void checkInvariants() {
    groups.checkInvariants();
  }

  RaftGroup adopt(long arc, ArcMeta meta) {
    RaftGroup group = new RaftGroup(node, transfers, groups.subjects, arc, meta);
    groups.add(group);
    node.removedReplicas.opened(arc);
    group.repairUnreadable();
    return group;
  }

  private RaftGroup adoptOffered(long arc, ArcMeta meta) {
    RaftGroup group = adopt(arc, meta);
    diskCheck.offered(group);
    return group;
  }
}
