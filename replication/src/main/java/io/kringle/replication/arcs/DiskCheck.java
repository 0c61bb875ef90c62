package io.kringle.replication.arcs;

import io.kringle.common.io.Logs;
import io.kringle.replication.Integrity;
import io.kringle.replication.context.Doubts;
import io.kringle.replication.context.ReplicationContext;
import io.kringle.replication.messages.DiskMessage;
import io.kringle.replication.messages.ReplicationMessage;
import io.kringle.replication.messages.stored.Configuration;
import io.kringle.replication.messages.stored.DiskState;
import io.kringle.replication.raft.ChangeRollback;
import io.kringle.ring.Arc;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;

/**
 * Finds out after a restart whether this node's disk has lost writes. The storage knows of power
 * failures and damage; an old copy shows when a Raft peer has seen a higher sequence number. After
 * a loss, the replicas keep their data, and their promises say that they are in doubt (ADR 14).
 *
 * <p>Invariants: in an arc that existed at the start, nothing is promised before a majority of its
 * voters, including this node, has replied, by its log or by a later configuration ({@link
 * NewerVoterSets}). In an arc offered since, nothing is promised before each voter has replied or
 * timed out: an old copy may know nothing of an arc in which it has voted.
 */
public final class DiskCheck implements ReplicationContext.PromiseGate {
  private static final Logger LOG = Logs.get(DiskCheck.class);

  /** The wait for more voters once a majority has replied; an election takes as long to start. */
  private static final Duration GRACE_PERIOD = Duration.ofMillis(200);

  /** Voters that have not replied by then may have been replaced. */
  private static final Duration STALL_TIMEOUT = Duration.ofSeconds(2);

  /** Beyond this number, the oldest held message is dropped. */
  private static final int MAX_HELD = 1_024;

  private final ReplicationContext node;
  private final Map<Long, RaftGroup> groups;
  private final Function<RaftGroup, List<Configuration>> later;

  private long bootId;
  private long start;
  private long startedAt;

  final DiskWitnesses witnesses;

  /** The arcs from before the start in which too few voters have replied. */
  private final Set<Long> closed = new TreeSet<>();

  /** The arcs offered since the start, each with the deadline for its voters' replies. */
  private final Map<Long, Long> offered = new TreeMap<>();

  /** The promises that wait, oldest first. */
  private final Deque<Held> held = new ArrayDeque<>();

  private Optional<DiskState> disk = Optional.empty();

  private record Held(Peer member, ReplicationMessage.Promise promise) {}

  public DiskCheck(
      ReplicationContext node,
      Map<Long, RaftGroup> groups,
      Function<RaftGroup, List<Configuration>> later) {
    this.node = node;
    this.groups = groups;
    this.later = later;
    this.witnesses = new DiskWitnesses(node, this::notice, this::queryAll);
  }

  /** Starts the check, after the storage is read and before any message is sent. */
  public void begin() {
    Integrity stored = node.storage.integrity();
    if (stored != Integrity.INTACT) {
      LOG.warn("{}: {}", node.self(), describe(stored));
      node.doubts.cast(stored, 0);
    }
    boot();
    startedAt = node.world.now();
    for (RaftGroup group : groups.values()) {
      if (group.replica.configuration().votes(node.self())) {
        closed.add(group.replica.arc);
      }
    }
    if (!closed.isEmpty()) {
      node.world.after(GRACE_PERIOD, this::evaluate);
      evaluate();
    }
  }

  private void boot() {
    bootId = node.world.random().nextLong();
    start = node.doubts.sequence();
    disk = Optional.empty();
  }

  /** Queries the voters of a newly offered arc, which may know more about this node. */
  public void offered(RaftGroup group) {
    offered.put(group.replica.arc, node.world.now() + GRACE_PERIOD.toNanos());
    node.world.after(GRACE_PERIOD, this::evaluate);
    evaluate();
  }

  private DiskMessage notice() {
    return new DiskMessage.RestartNotice(bootId, start);
  }

  private void queryAll() {
    witnesses.beginRound(this::isGroupMember);
    witnesses.queryAll();
    evaluate();
  }

  // Promises.

  /** Sends a promise now, or once that is safe, as if the network had delayed it. */
  @Override
  public void send(Peer member, ReplicationMessage.Promise promise) {
    if (isClosed(promise.arc())) {
      held.add(new Held(member, promise));
      if (held.size() > MAX_HELD) {
        held.remove();
      }
      return;
    }
    RaftGroup group = groups.get(promise.arc());
    Integrity integrity = group == null ? node.doubts.of(Arc.CIRCLE) : group.replica.integrity();
    Optional<DiskState> state =
        integrity == Integrity.INTACT ? disk() : Optional.of(state(integrity));
    node.transmit(member, promise.disk().equals(state) ? promise : promise.on(state.get()));
  }

  /** Whether the known voters of an arc have not replied for a long time. */
  public boolean isStalled(long arc) {
    return closed.contains(arc) && node.world.now() - startedAt >= STALL_TIMEOUT.toNanos();
  }

  private boolean isClosed(long arc) {
    return !(closed.isEmpty() && offered.isEmpty())
        && (closed.contains(arc) || offered.containsKey(arc));
  }

  @Override
  public Optional<DiskState> disk() {
    if (disk.isEmpty() || disk.get().sequence() != node.doubts.sequence()) {
      disk = Optional.of(state(Integrity.INTACT));
    }
    return disk;
  }

  private DiskState state(Integrity integrity) {
    return new DiskState(bootId, start, node.doubts.sequence(), integrity);
  }

  /** Whether the voters of every arc have replied. */
  public boolean hasPassed() {
    return closed.isEmpty();
  }

  /** Describes why a replica of this node is not intact, if one is not. */
  public Optional<String> problem() {
    return groups.values().stream()
        .filter(group -> group.replica.configuration().votes(node.self()))
        .map(group -> group.replica.integrity())
        .filter(integrity -> integrity != Integrity.INTACT)
        .max(Comparator.naturalOrder())
        .map(DiskCheck::describe);
  }

  private static String describe(Integrity integrity) {
    String cause =
        switch (integrity) {
          case DAMAGED -> "this node's storage was damaged, and has lost the later writes";
          case DIVERGED -> "this node has applied writes that the other replicas have lost";
          default -> "this node's disk may have lost writes, in a power failure or as an old copy";
        };
    return cause + "; its votes do not count until it has caught up with the other replicas";
  }

  // Replies.

  /**
   * Handles a reply with this node's highest known sequence number. Only group members and queried
   * nodes can cast doubt on a disk that holds replicas: a reply counts wholly or not at all.
   */
  public void onRestartReply(Peer from, DiskMessage.RestartReply message) {
    if (message.bootId() != bootId) {
      return;
    }
    boolean isBelieved = witnesses.replied(from) || isGroupMember(from) || groups.isEmpty();
    if (isBelieved && message.sequence() > start && message.sequence() < Doubts.MAX_SEQUENCE) {
      lost(message.sequence());
    }
    evaluate();
  }

  /** Withdraws from all roles, and continues as if after a restart with a known loss. */
  private void lost(long reported) {
    LOG.warn(
        "{}: {} (its write counter started at {}, but another node has seen {})",
        node.self(),
        describe(Integrity.TRUNCATED),
        start,
        reported);
    node.doubts.cast(Integrity.TRUNCATED, reported);
    boot();
    held.clear();
    witnesses.tellAll();
    List.copyOf(groups.values()).forEach(RaftGroup::lostWrites);
  }

  private boolean isGroupMember(Peer peer) {
    return node.isGroupMember(peer)
        || groups.values().stream()
            .flatMap(group -> later.apply(group).stream())
            .anyMatch(configuration -> configuration.votes(peer));
  }

  // Decisions.

  /** Releases the promises of the arcs in which enough voters have replied. */
  private void evaluate() {
    boolean isLate = node.world.now() - startedAt >= GRACE_PERIOD.toNanos();
    Set<Long> still = new TreeSet<>();
    for (RaftGroup group : groups.values()) {
      if (closed.contains(group.replica.arc) && !isOpen(group, isLate)) {
        still.add(group.replica.arc);
      }
    }
    boolean isOpened = closed.retainAll(still);
    isOpened |=
        offered.entrySet().removeIf(each -> isReplyComplete(each.getKey(), each.getValue()));
    if (isOpened) {
      List<Held> waiting = List.copyOf(held);
      held.clear();
      waiting.forEach(each -> send(each.member(), each.promise()));
    }
  }

  private boolean isReplyComplete(long arc, long until) {
    return node.world.now() >= until
        || Stream.ofNullable(groups.get(arc))
            .allMatch(group -> witnesses.haveAllReplied(group.replica.configuration()));
  }

  /**
   * Accepts any majority that could elect this node, or elect another with its help: the voters
   * that it knows may have been replaced during its absence, and never reply.
   */
  private boolean isOpen(RaftGroup group, boolean isLate) {
    boolean isEnough =
        witnesses.hasMajority(group.replica.configuration())
            || ChangeRollback.ofCandidate(group.replica).filter(witnesses::hasMajority).isPresent();
    return (isEnough
            || later.apply(group).stream().anyMatch(each -> witnesses.isHeard(each, GRACE_PERIOD)))
        && (isLate || witnesses.haveAllReplied(group.replica.configuration()));
  }
}
