package io.kringle.replication.internal.group;

import io.kringle.common.Timer;
import io.kringle.replication.internal.DoubtedMembers;
import io.kringle.replication.internal.ReplicationContext;
import io.kringle.replication.internal.consensus.ChangeRollback;
import io.kringle.replication.messages.DiskIntegrity;
import io.kringle.replication.messages.DiskMessage;
import io.kringle.replication.messages.ReplicationMessage;
import io.kringle.replication.messages.stored.Configuration;
import io.kringle.replication.messages.stored.DiskState;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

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
  private static final Logger LOG = LoggerFactory.getLogger(DiskCheck.class);

  /** The wait for more voters once a majority has replied; an election takes as long to start. */
  private static final Duration GRACE_PERIOD = Duration.ofMillis(200);

  /** Voters that have not replied by then may have been replaced. */
  private static final Duration STALL_TIMEOUT = Duration.ofSeconds(2);

  private static final long MIN_RETRY_MILLIS = 300;
  private static final long MAX_RETRY_MILLIS = 2_000;

  /** After this time a node in doubt continues, though nodes with the lost writes may return. */
  private static final Duration MAX_DOUBT = Duration.ofMinutes(5);

  /** Beyond this number, the oldest held message is dropped. */
  private static final int MAX_HELD = 1_024;

  private static final Timer NONE = () -> {};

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

  /**
   * The voters of this node's groups, and while in doubt also their leaders. Each incarnation
   * counts separately, as groups may have different ones.
   */
  private final Map<Incarnation, Witness> witnesses = new LinkedHashMap<>();

  /** The arcs from before the start in which too few voters have replied. */
  private final Set<Long> closed = new TreeSet<>();

  /** The arcs offered since the start, each with the deadline for its voters' replies. */
  private final Map<Long, Long> offered = new TreeMap<>();

  /** The promises that wait, oldest first. */
  private final Deque<Held> held = new ArrayDeque<>();

  /** The highest sequence number that a member has seen; above {@code start}, writes were lost. */
  private long known;

  private Optional<Long> doubtedAt = Optional.empty();
  private boolean lossAccepted;
  private boolean over;
  private Timer timer = NONE;
  private long timeout = MIN_RETRY_MILLIS;

  record Incarnation(Id id, long incarnation) {
    static Incarnation of(Peer peer) {
      return new Incarnation(peer.id(), peer.incarnation());
    }
  }

  private record Held(Peer member, ReplicationMessage.Promise promise) {}

  /** A queried peer, its disk's state, and the arcs it leads that can spare this node. */
  private record Witness(
      Peer peer, long sentAt, Optional<DiskIntegrity> answer, List<Long> sparing) {
    boolean hasReplied() {
      return answer.isPresent();
    }

    boolean is(DiskIntegrity integrity) {
      return answer.filter(integrity::equals).isPresent();
    }
  }

  public DiskCheck(
      ReplicationContext node,
      Collection<RaftGroup> groups,
      Function<RaftGroup, List<Configuration>> later) {
    this.node = node;
    this.groups = groups;
    this.later = later;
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

  // Queries.

  private void queryAll() {
    timer.cancel();
    timer = NONE;
    witnesses.values().removeIf(each -> !isGroupMember(each.peer()));
    if (isInDoubt()) {
      voting().map(this::leaderOf).filter(peer -> !node.isSelf(peer)).forEach(this::witness);
    }
    for (Witness each : List.copyOf(witnesses.values())) {
      if (!each.hasReplied() || isInDoubt()) {
        query(each);
      }
    }
    evaluate();
  }

  private void query(Witness witness) {
    node.transmit(
        witness.peer(), new DiskMessage.RestartNotice(bootId, start, lossAccepted, isInDoubt()));
    if (timer == NONE) {
      timer = node.world.after(Duration.ofMillis(timeout), this::queryAll);
      timeout = Math.min(MAX_RETRY_MILLIS, 2 * timeout);
    }
  }

  /** Returns the other voters, and queries all new ones concurrently. */
  private List<Witness> others(Configuration group) {
    return group.voters().stream().filter(voter -> !node.isSelf(voter)).map(this::witness).toList();
  }

  private Witness witness(Peer peer) {
    Witness found = witnesses.get(Incarnation.of(peer));
    if (found == null) {
      found = new Witness(peer, node.world.now(), Optional.empty(), List.of());
      witnesses.put(Incarnation.of(peer), found);
      query(found);
    }
    return found;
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
    node.transmit(member, promise.on(state()));
  }

  /** Whether the known voters of an arc have not replied for a long time. */
  public boolean isStalled(long arc) {
    return (isInDoubt() || closed.contains(arc))
        && node.world.now() - startedAt >= STALL_TIMEOUT.toNanos();
  }

  private boolean isClosed(long arc) {
    return closed.contains(arc) || offered.containsKey(arc);
  }

  /** Whether the arc has at most two voters, and the other one has replied. */
  private boolean isOfPair(long arc) {
    return pair(arc, node.self())
        .filter(group -> hasMajority(group.replica.configuration()))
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

  DiskState state() {
    return new DiskState(bootId, start, node.storage.sequence());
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

  /** Asks a peer that has just restarted again, unless it has replied. */
  void queryAgain(Peer peer) {
    Witness witness = witnesses.get(Incarnation.of(peer));
    if (witness != null && !witness.hasReplied()) {
      query(witness);
    }
  }

  /**
   * Handles a reply with this node's highest known sequence number. Only group members and queried
   * nodes can cast doubt on a disk that holds replicas: a reply counts wholly or not at all.
   */
  public void onRestartReply(Peer from, DiskMessage.RestartReply message) {
    if (message.bootId() != bootId) {
      return;
    }
    witnesses.computeIfPresent(
        Incarnation.of(from),
        (name, old) ->
            new Witness(old.peer(), old.sentAt(), Optional.of(message.disk()), message.sparing()));
    if (witnesses.containsKey(Incarnation.of(from)) || isGroupMember(from) || groups.isEmpty()) {
      if (message.sequence() > start && lossAccepted) {
        node.transmit(from, new DiskMessage.RestartNotice(bootId, start, true, false));
      } else if (message.sequence() > known) {
        known = message.sequence();
      }
    }
    evaluate();
  }

  private boolean isGroupMember(Peer peer) {
    return node.replicas.isGroupMember(peer.id(), peer.incarnation())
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
            .allMatch(group -> haveAllReplied(group.replica.configuration()));
  }

  /**
   * Accepts any majority that could elect this node, or elect another with its help: the voters
   * that it knows may have been replaced during its absence, and never reply.
   */
  private boolean isOpen(RaftGroup group, boolean isLate) {
    boolean isEnough =
        hasMajority(group.replica.configuration())
            || ChangeRollback.ofCandidate(group.replica).filter(this::hasMajority).isPresent();
    return (isEnough || later.apply(group).stream().anyMatch(this::isHeard))
        && (isLate || haveAllReplied(group.replica.configuration()));
  }

  /** Whether a majority has replied, and the rest have timed out. */
  private boolean isHeard(Configuration group) {
    long askedBy = node.world.now() - GRACE_PERIOD.toNanos();
    return hasMajority(group)
        && others(group).stream().allMatch(each -> each.hasReplied() || each.sentAt() <= askedBy);
  }

  private boolean haveAllReplied(Configuration group) {
    return others(group).stream().allMatch(Witness::hasReplied);
  }

  private boolean hasMajority(Configuration group) {
    int own = group.votes(node.self()) ? 1 : 0;
    return others(group).stream().filter(Witness::hasReplied).count() + own >= group.majority();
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
      timer.cancel();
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
                isSparedByLeader(group)
                    || isValid(List.of(group.replica.configuration()))
                    || isValid(later.apply(group)));
  }

  private boolean isValid(List<Configuration> configurations) {
    return !configurations.isEmpty()
        && configurations.stream()
            .allMatch(group -> isMajority(group, witness -> witness.is(DiskIntegrity.SOUND)));
  }

  private boolean isSparedByLeader(RaftGroup group) {
    return witnesses.values().stream()
        .anyMatch(
            each -> each.is(DiskIntegrity.SOUND) && each.sparing().contains(group.replica.arc));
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
    return larger.isEmpty()
        || !larger.stream()
            .allMatch(group -> isMajority(group, witness -> !witness.is(DiskIntegrity.DOUBTED)));
  }

  private Stream<RaftGroup> voting() {
    return groups.stream().filter(group -> group.replica.configuration().votes(node.self()));
  }

  private boolean isMajority(Configuration group, Predicate<Witness> kind) {
    return others(group).stream().filter(kind).count() >= group.majority();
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
    witnesses.values().forEach(this::query);
    evaluate();
  }
}
