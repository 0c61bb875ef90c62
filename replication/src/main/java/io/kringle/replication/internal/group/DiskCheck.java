package io.kringle.replication.internal.group;

import io.kringle.replication.internal.DoubtedMembers;
import io.kringle.replication.internal.ReplicationContext;
import io.kringle.replication.internal.consensus.ChangeRollback;
import io.kringle.replication.messages.Configuration;
import io.kringle.replication.messages.DiskIntegrity;
import io.kringle.replication.messages.DiskMessage;
import io.kringle.replication.messages.DiskState;
import io.kringle.replication.messages.ReplicationMessage;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.ring.Timer;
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
 * Finds out, once a node has started anew, whether its disk still has all that it has promised: it
 * asks its fellow members how far they know its storage to have been. What they answer decides what
 * it is from then on; docs/internals/adr/0014 has the cases.
 *
 * <p>Invariants: in an arc that was there at the start, nothing is promised before a majority of
 * its voters, this node included, has answered, by its log or by a later configuration ({@link
 * NewerVoterSets}). In one that a leader has offered since, nothing is before each of its voters
 * has answered or had the time for it: an old copy may know nothing of an arc in which it has
 * voted. While the disk is in doubt, which outlasts a restart, nothing is promised but in arcs of
 * two voters, where nothing is decided without the other one, which has everything. A node gives
 * its records up only if in each of its groups a majority of voters with sound disks is left.
 */
public final class DiskCheck implements ReplicationContext.PromiseGate {
  private static final Logger LOG = LoggerFactory.getLogger(DiskCheck.class);

  /** How long more than a majority is waited for: an election takes as long to begin. */
  private static final Duration GRACE_PERIOD = Duration.ofMillis(200);

  /** Voters that have not answered by then may have been replaced. */
  private static final Duration STALL_TIMEOUT = Duration.ofSeconds(2);

  private static final long MIN_RETRY_MILLIS = 300;
  private static final long MAX_RETRY_MILLIS = 2_000;

  /** After that a node in doubt goes on, though some may yet come back that have what it lacks. */
  private static final Duration MAX_DOUBT = Duration.ofMinutes(5);

  /** Of messages that are held back; beyond that the oldest is lost. */
  private static final int MAX_HELD = 1_024;

  private static final Timer NONE = () -> {};

  private final ReplicationContext node;
  private final Collection<RaftGroup> groups;
  private final Function<RaftGroup, List<Configuration>> later;

  /** Takes the node away, once its records are given up. */
  private Consumer<String> outdated =
      reason -> {
        throw new IllegalStateException(reason);
      };

  private long bootId;
  private long start;
  private long startedAt;

  /**
   * The voters of this node's groups, and while it is in doubt their leaders. A voter that has
   * begun anew is another: some groups may have the one, and others the other yet.
   */
  private final Map<Incarnation, Witness> witnesses = new LinkedHashMap<>();

  /** Arcs of before the start for which too few have answered. */
  private final Set<Long> closed = new TreeSet<>();

  /** Arcs that were offered since, and until when their voters have time to answer. */
  private final Map<Long, Long> offered = new TreeMap<>();

  /** What is yet to be told, the oldest first. */
  private final Deque<Held> held = new ArrayDeque<>();

  /**
   * The highest number that a fellow member knows; above {@code start} the disk has lost something.
   */
  private long known;

  private Optional<Long> doubtedAt = Optional.empty();
  private boolean lossAccepted;
  private boolean over;
  private Timer timer = NONE;
  private long timeout = MIN_RETRY_MILLIS;

  /** One life of a node. */
  record Incarnation(Id id, long incarnation) {
    static Incarnation of(Peer peer) {
      return new Incarnation(peer.id(), peer.incarnation());
    }
  }

  private record Held(Peer member, ReplicationMessage.Promise promise) {}

  /**
   * A voter or leader that is asked, since when, what it has last said of its own disk, and which
   * arcs it leads that do without this node's records.
   */
  private record Witness(
      Peer peer, long sentAt, Optional<DiskIntegrity> answer, List<Long> sparing) {
    boolean hasAnswered() {
      return answer.isPresent();
    }

    boolean is(DiskIntegrity integrity) {
      return answer.filter(integrity::equals).isPresent();
    }
  }

  /**
   * Knows of nothing yet.
   *
   * @param groups those of this node, a live view
   * @param later configurations of a group that its own log may not have come to
   */
  public DiskCheck(
      ReplicationContext node,
      Collection<RaftGroup> groups,
      Function<RaftGroup, List<Configuration>> later) {
    this.node = node;
    this.groups = groups;
    this.later = later;
  }

  /** Sets the listener that hears when this node has to become a new member. */
  public void onOutdated(Consumer<String> listener) {
    outdated = listener;
  }

  /** The storage was read, and nothing said yet. */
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

  /** A leader has offered an arc. Its voters may know more of this node than those of others. */
  public void offered(RaftGroup group) {
    offered.put(group.replica.arc, node.world.now() + GRACE_PERIOD.toNanos());
    node.world.after(GRACE_PERIOD, this::evaluate);
    evaluate();
  }

  // ---- asking

  private void queryAll() {
    timer.cancel();
    timer = NONE;
    witnesses.values().removeIf(each -> !isGroupMember(each.peer()));
    if (isInDoubt()) {
      voting().map(this::leaderOf).filter(peer -> !node.isSelf(peer)).forEach(this::witness);
    }
    for (Witness each : List.copyOf(witnesses.values())) {
      if (!each.hasAnswered() || isInDoubt()) {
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

  /** The voters beside this node. Those that were not asked yet are asked now, all at once. */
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

  // ---- what may be said

  /** Tells it to a member: now, or once that may be, as if the network had held it back. */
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

  /** Whether the voters that this node knows of an arc have left it waiting for long. */
  public boolean isStalled(long arc) {
    return (isInDoubt() || closed.contains(arc))
        && node.world.now() - startedAt >= STALL_TIMEOUT.toNanos();
  }

  private boolean isClosed(long arc) {
    return closed.contains(arc) || offered.containsKey(arc);
  }

  /** Whether the other voter of an arc, if there is one, has said that it is there. */
  private boolean isOfPair(long arc) {
    return pair(arc, node.self())
        .filter(group -> hasMajority(group.replica.configuration()))
        .isPresent();
  }

  /** The arc, if this member votes there, and no more than one besides. */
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

  /** Whether something is missing, and it is not decided yet what follows. */
  private boolean isInDoubt() {
    return known > start && !lossAccepted;
  }

  DiskIntegrity integrity() {
    if (known > start) {
      return DiskIntegrity.DOUBTED;
    }
    return closed.isEmpty() ? DiskIntegrity.SOUND : DiskIntegrity.UNSURE;
  }

  /** What keeps this node from taking part, in words. */
  public Optional<String> problem() {
    return isInDoubt() ? Optional.of(reason()) : Optional.empty();
  }

  private String reason() {
    return "the disk is an old copy, or has lost something: it is as of change %d, others know of %d"
        .formatted(start, known);
  }

  // ---- what is heard

  /** Asks a peer that has just restarted again, unless it has replied. */
  void queryAgain(Peer peer) {
    Witness witness = witnesses.get(Incarnation.of(peer));
    if (witness != null && !witness.hasAnswered()) {
      query(witness);
    }
  }

  /**
   * Hears how far this node's storage is known to have been. Only members of its groups can cast
   * doubt on a disk that holds any, and those that were asked: an answer counts whole or not at
   * all.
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

  // ---- what follows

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

  /** Arcs of which enough have answered are taken part in. */
  private void open() {
    boolean isLate = node.world.now() - startedAt >= GRACE_PERIOD.toNanos();
    Set<Long> still = new TreeSet<>();
    for (RaftGroup group : groups) {
      if (closed.contains(group.replica.arc) && !isOpen(group, isLate)) {
        still.add(group.replica.arc);
      }
    }
    boolean isOpened = closed.retainAll(still);
    isOpened |= offered.entrySet().removeIf(each -> isAnswered(each.getKey(), each.getValue()));
    if (isOpened) {
      List<Held> waiting = List.copyOf(held);
      held.clear();
      waiting.forEach(each -> send(each.member(), each.promise()));
    }
  }

  private boolean isAnswered(long arc, long until) {
    return node.world.now() >= until
        || groups.stream()
            .filter(group -> group.replica.arc == arc)
            .allMatch(group -> haveAllAnswered(group.replica.configuration()));
  }

  /**
   * A majority is enough by which this node may be elected, or may help to elect another: voters
   * that it knows may have been replaced while it was away, and will never answer.
   */
  private boolean isOpen(RaftGroup group, boolean isLate) {
    boolean isEnough =
        hasMajority(group.replica.configuration())
            || ChangeRollback.ofCandidate(group.replica).filter(this::hasMajority).isPresent();
    return (isEnough || later.apply(group).stream().anyMatch(this::isHeard))
        && (isLate || haveAllAnswered(group.replica.configuration()));
  }

  /** Whether most of the voters have answered, and the rest have had the time. */
  private boolean isHeard(Configuration group) {
    long askedBy = node.world.now() - GRACE_PERIOD.toNanos();
    return hasMajority(group)
        && others(group).stream().allMatch(each -> each.hasAnswered() || each.sentAt() <= askedBy);
  }

  private boolean haveAllAnswered(Configuration group) {
    return others(group).stream().allMatch(Witness::hasAnswered);
  }

  private boolean hasMajority(Configuration group) {
    int own = group.votes(node.self()) ? 1 : 0;
    return others(group).stream().filter(Witness::hasAnswered).count() + own >= group.majority();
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
   * Whether in each group that this node votes in, the others with sound disks are a majority. Its
   * leader knows better: an old copy may name voters that were replaced since, and never answer.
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

  /**
   * Or the node that the ring would have lead it: leaders say nothing while there is nothing new.
   */
  private Peer leaderOf(RaftGroup group) {
    Id first = group.replica.range().from();
    return group.replica.leader().orElseGet(() -> node.ring.leafSet().closest(first));
  }

  /**
   * Whether too many others are in doubt as well, or have yet to be found. Arcs of two voters do
   * not count while there are larger ones: they get more voters, for this node takes part in them.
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

  /** An operator has recovered an arc from this disk, and so accepts the disk as it is. */
  public void accept() {
    if (isInDoubt() && !over) {
      acceptLoss();
    }
  }

  /** As after a power cut of all at once: too few have more to replace this node's disk by. */
  private void acceptLoss() {
    LOG.warn(
        "{}: {}; the node goes on with what it has, as too few others have everything",
        node.self(),
        reason());
    lossAccepted = true;
    node.memberDisks.setOwnDoubt(Optional.empty(), node.storage);
    witnesses.values().forEach(this::query);
    evaluate();
  }
}
