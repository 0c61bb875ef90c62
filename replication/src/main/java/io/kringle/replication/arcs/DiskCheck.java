package io.kringle.replication.arcs;

import io.kringle.common.io.Logs;
import io.kringle.replication.context.DoubtedMembers;
import io.kringle.replication.context.ReplicationContext;
import io.kringle.replication.messages.DiskIntegrity;
import io.kringle.replication.messages.DiskMessage;
import io.kringle.replication.messages.ReplicationMessage;
import io.kringle.replication.messages.stored.Configuration;
import io.kringle.replication.messages.stored.DiskState;
import io.kringle.replication.raft.ChangeRollback;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;

/**
 * Verifies after a restart that this node's disk has lost no acknowledged write. It asks its Raft
 * peers for the highest storage sequence number they have seen. ADR 14 has the cases.
 *
 * <p>Invariants: in an arc that existed at the start, nothing is promised before a majority of its
 * voters, including this node, has replied, by its log or by a later configuration ({@link
 * NewerVoterSets}). In an arc offered since, nothing is promised before each voter has replied or
 * timed out: an old copy may know nothing of an arc in which it has voted. While the disk is in
 * doubt, which survives a restart, promises are made only in arcs of two voters, where the other
 * voter has everything and is needed for every decision. A node discards its records only if each
 * of its groups keeps a majority of voters with intact disks.
 */
public final class DiskCheck implements ReplicationContext.PromiseGate {
  private static final Logger LOG = Logs.get(DiskCheck.class);

  /** The wait for more voters once a majority has replied; an election takes as long to start. */
  private static final Duration GRACE_PERIOD = Duration.ofMillis(200);

  /** Voters that have not replied by then may have been replaced. */
  private static final Duration STALL_TIMEOUT = Duration.ofSeconds(2);

  /** After this time a node in doubt continues, though nodes with the lost writes may return. */
  private static final Duration MAX_DOUBT = Duration.ofMinutes(5);

  /** Beyond this number, the oldest held message is dropped. */
  private static final int MAX_HELD = 1_024;

  private final ReplicationContext node;
  private final Collection<RaftGroup> groups;
  private final Function<RaftGroup, List<Configuration>> later;

  /** Stops the node once it has to discard its records. */
  private Consumer<String> outdated =
      reason -> {
        throw new IllegalStateException(reason);
      };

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

  /** The highest sequence number that a member has seen; above {@code start}, writes were lost. */
  private long known;

  private Optional<DiskState> disk = Optional.empty();
  private Optional<Long> doubtedAt = Optional.empty();
  private boolean lossAccepted;
  private boolean over;

  private record Held(Peer member, ReplicationMessage.Promise promise) {}

  public DiskCheck(
      ReplicationContext node,
      Collection<RaftGroup> groups,
      Function<RaftGroup, List<Configuration>> later) {
    this.node = node;
    this.groups = groups;
    this.later = later;
    this.witnesses = new DiskWitnesses(node, this::notice, this::queryAll);
  }

  public void onOutdated(Consumer<String> listener) {
    outdated = listener;
  }

  /** Starts the check, after the storage is read and before any message is sent. */
  public void begin() {
    bootId = node.world.random().nextLong();
    Optional<DiskState> doubt = node.memberDisks.ownDoubt();
    start = doubt.map(DiskState::start).orElseGet(node.storage::sequence);
    known = doubt.map(DiskState::sequence).orElse(0L);
    startedAt = node.world.now();
    disk = Optional.empty();
    for (RaftGroup group : groups) {
      if (group.replica.configuration().votes(node.self())) {
        closed.add(group.replica.arc);
      }
    }
    if (!closed.isEmpty() || isInDoubt()) {
      node.world.after(GRACE_PERIOD, this::evaluate);
      evaluate();
    }
  }

  /** Queries the voters of a newly offered arc, which may know more about this node. */
  public void offered(RaftGroup group) {
    offered.put(group.replica.arc, node.world.now() + GRACE_PERIOD.toNanos());
    node.world.after(GRACE_PERIOD, this::evaluate);
    evaluate();
  }

  private DiskMessage notice() {
    return new DiskMessage.RestartNotice(bootId, start, lossAccepted, isInDoubt());
  }

  private void queryAll() {
    witnesses.beginRound(this::isGroupMember);
    if (isInDoubt()) {
      voting().map(this::leaderOf).filter(peer -> !node.isSelf(peer)).forEach(witnesses::add);
    }
    witnesses.queryAll(isInDoubt());
    evaluate();
  }

  // Promises.

  /** Sends a promise now, or once that is safe, as if the network had delayed it. */
  @Override
  public void send(Peer member, ReplicationMessage.Promise promise) {
    if (over || (isInDoubt() && !isOfPair(promise.arc()))) {
      return;
    }
    if (!isInDoubt() && isClosed(promise.arc())) {
      held.add(new Held(member, promise));
      if (held.size() > MAX_HELD) {
        held.remove();
      }
      return;
    }
    node.transmit(member, promise.disk().equals(disk()) ? promise : promise.on(disk.get()));
  }

  /** Whether the known voters of an arc have not replied for a long time. */
  public boolean isStalled(long arc) {
    return !hasPassed()
        && (isInDoubt() || closed.contains(arc))
        && node.world.now() - startedAt >= STALL_TIMEOUT.toNanos();
  }

  private boolean isClosed(long arc) {
    return !(closed.isEmpty() && offered.isEmpty())
        && (closed.contains(arc) || offered.containsKey(arc));
  }

  /** Whether the arc has at most two voters, and the other one has replied. */
  private boolean isOfPair(long arc) {
    return pair(arc, node.self())
        .filter(group -> witnesses.hasMajority(group.replica.configuration()))
        .isPresent();
  }

  /** Returns the arc's group if it has at most two voters, including this one. */
  Optional<RaftGroup> pair(long arc, Peer voter) {
    return groups.stream()
        .filter(group -> group.replica.arc == arc)
        .filter(group -> group.replica.configuration().votes(voter))
        .filter(group -> group.replica.configuration().voters().size() <= DoubtedMembers.PAIR)
        .findFirst();
  }

  @Override
  public Optional<DiskState> disk() {
    if (disk.isEmpty() || disk.get().sequence() != node.storage.sequence()) {
      disk = Optional.of(new DiskState(bootId, start, node.storage.sequence()));
    }
    return disk;
  }

  /** Whether the voters of every arc have confirmed the disk. */
  public boolean hasPassed() {
    return closed.isEmpty() && !isInDoubt();
  }

  /** Whether writes were lost, and the consequence is still undecided. */
  private boolean isInDoubt() {
    return known > start && !lossAccepted;
  }

  DiskIntegrity integrity() {
    if (known > start) {
      return DiskIntegrity.DOUBTED;
    }
    return closed.isEmpty() ? DiskIntegrity.SOUND : DiskIntegrity.UNSURE;
  }

  /** Describes the problem that keeps this node from taking part. */
  public Optional<String> problem() {
    return isInDoubt() ? Optional.of(reason()) : Optional.empty();
  }

  private String reason() {
    return "this node's disk is an old copy or has lost writes: its write counter is %d, but other nodes have already seen it at %d"
        .formatted(start, known);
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
    if (witnesses.replied(from, message) || isGroupMember(from) || groups.isEmpty()) {
      if (message.sequence() > start && lossAccepted) {
        node.transmit(from, new DiskMessage.RestartNotice(bootId, start, true, false));
      } else if (message.sequence() > known) {
        known = message.sequence();
      }
    }
    evaluate();
  }

  private boolean isGroupMember(Peer peer) {
    return node.isGroupMember(peer)
        || groups.stream()
            .flatMap(group -> later.apply(group).stream())
            .anyMatch(configuration -> configuration.votes(peer));
  }

  // Decisions.

  private void evaluate() {
    if (over) {
      return;
    }
    if (isInDoubt()) {
      decide();
    } else {
      open();
    }
  }

  /** Releases the promises of the arcs in which enough voters have replied. */
  private void open() {
    boolean isLate = node.world.now() - startedAt >= GRACE_PERIOD.toNanos();
    Set<Long> still = new TreeSet<>();
    for (RaftGroup group : groups) {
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
        || groups.stream()
            .filter(group -> group.replica.arc == arc)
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

  private void decide() {
    if (doubtedAt.isEmpty()) {
      doubtedAt = Optional.of(node.world.now());
      held.clear();
      node.memberDisks.setOwnDoubt(Optional.of(new DiskState(bootId, start, known)), node.storage);
      LOG.warn("{}: {}", node.self(), reason());
      queryAll();
    } else if (isMajorityLeft()) {
      over = true;
      witnesses.stop();
      outdated.accept(reason());
    } else if (node.world.now() - doubtedAt.get() >= MAX_DOUBT.toNanos() || isIrreplaceable()) {
      acceptLoss();
    }
  }

  /**
   * Whether each group in which this node votes has a majority of other voters with intact disks.
   * The leader knows best: an old copy may name voters that were replaced, and never reply.
   */
  private boolean isMajorityLeft() {
    return voting()
        .allMatch(
            group ->
                witnesses.canSpare(group.replica.arc)
                    || isValid(List.of(group.replica.configuration()))
                    || isValid(later.apply(group)));
  }

  private boolean isValid(List<Configuration> configurations) {
    return !configurations.isEmpty() && configurations.stream().allMatch(witnesses::areSound);
  }

  /** Returns the leader, or else the arc's owner, as an idle leader sends nothing. */
  private Peer leaderOf(RaftGroup group) {
    Id first = group.replica.range().from();
    return group.replica.leader().orElseGet(() -> node.ring.leafSet().closest(first));
  }

  /**
   * Whether too many other voters are in doubt too, or are yet to be found. Arcs of two voters do
   * not count beside larger ones: they will gain voters, as this node takes part in them.
   */
  private boolean isIrreplaceable() {
    List<Configuration> larger =
        voting()
            .map(group -> group.replica.configuration())
            .filter(group -> group.voters().size() > DoubtedMembers.PAIR)
            .toList();
    return larger.isEmpty() || !larger.stream().allMatch(witnesses::mayBeSound);
  }

  private Stream<RaftGroup> voting() {
    return groups.stream().filter(group -> group.replica.configuration().votes(node.self()));
  }

  /** Accepts the disk as it is, because an operator has recovered an arc from it. */
  public void accept() {
    if (isInDoubt() && !over) {
      acceptLoss();
    }
  }

  /** Continues with this disk, as too few nodes have more; for example after a power cut of all. */
  private void acceptLoss() {
    LOG.warn(
        "{}: {}; the node uses this disk anyway, because too few other nodes have complete data",
        node.self(),
        reason());
    lossAccepted = true;
    node.memberDisks.setOwnDoubt(Optional.empty(), node.storage);
    witnesses.queryAll(true);
    evaluate();
  }
}
