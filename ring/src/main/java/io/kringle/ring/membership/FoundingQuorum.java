package io.kringle.ring.membership;

import io.kringle.common.BoundedMap;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.ring.membership.RingMessage.AwaitingQuorum;
import io.kringle.ring.membership.RingMessage.Ballot;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides which node creates the ring when several start with the same seeds and find none. The
 * waiting seed with the lowest id does, once all other waiting seeds have voted for it. They then
 * join it. See docs/internals/discovery.md.
 *
 * <p>Invariant: a ring is created with the votes of at least {@code expected} processes, none of
 * which has voted for another ring ({@link FoundingVotes}). So fewer than twice as many processes
 * create at most one ring, whatever the network and the name service do.
 *
 * <p>More processes rely on finding each other. The voters must outnumber the nodes that do not
 * respond, and with a shared seed name, no new node may have appeared for {@link #SETTLE_TIME}.
 *
 * <p>No node creates a ring in its first {@link #WAIT_FOR_MEMBERS}. After it has heard from a
 * member, it does not vote either: the node may have been in that ring before it lost its data.
 */
final class FoundingQuorum {
  /** The time in which the members of an existing ring can respond or call. */
  static final Duration WAIT_FOR_MEMBERS = Duration.ofMillis(1_500);

  /** Covers several lookups by each node, and the time that a new address needs to be published. */
  static final Duration SETTLE_TIME = Duration.ofSeconds(10);

  private final MembershipContext node;
  private final int expected;
  private final Id newRingId;
  private final FoundingVotes votes;
  private final WaitingNodes waiting;

  /** The times at which addresses were first listed. */
  private final Map<Endpoint, Long> listedAt = new BoundedMap<>(2 * RingMessage.MAX_PEERS);

  /** The addresses at which a node has refused this one, with the time. It may be in a ring. */
  private final Map<Endpoint, Long> refusedAt = new BoundedMap<>(RingMessage.MAX_PEERS);

  private long changedAt;
  private boolean hasWaited;
  private Optional<Endpoint> member = Optional.empty();

  FoundingQuorum(MembershipContext node, FoundingVotes votes, int expected, Id newRingId) {
    this.node = node;
    this.votes = votes;
    this.expected = expected;
    this.newRingId = newRingId;
    waiting = new WaitingNodes(node);
    changedAt = node.world.now();
  }

  Id newRingId() {
    return newRingId;
  }

  List<Peer> voters() {
    return waiting.voters();
  }

  void waited() {
    hasWaited = true;
  }

  /** Notes a member of an existing ring. */
  void sawMember(Endpoint existing) {
    member = Optional.of(existing);
  }

  /** Notes a node that runs, but cannot tell this one whether it is waiting. */
  void refusedBy(Endpoint other) {
    if (!node.leaves().isLimited() || node.contacts.seeds.contains(other)) {
      refusedAt.put(other, node.world.now());
    }
  }

  List<Endpoint> contactPoints() {
    return node.contacts.others(
        Stream.concat(
            waiting.contactPoints().stream(), votes.candidate().map(Peer::endpoint).stream()));
  }

  /** Returns whether the caller is new, and so worth asking before the next round. */
  boolean onJoinRequest(Peer joiner) {
    boolean isNew = waiting.calledBy(joiner);
    node.traffic.send(
        joiner,
        new AwaitingQuorum(expected, votes.ballot(newRingId), waiting.own(), waiting.known()));
    return isNew;
  }

  void onWaiting(Peer from, AwaitingQuorum report) {
    boolean wasVoter = waiting.voters().contains(from);
    waiting.heard(from, report);
    votes.heard(from, report.ballot());
    refusedAt.remove(from.endpoint());
    report.own().forEach(refusedAt::remove);
    if (!wasVoter && waiting.voters().contains(from)) {
      changedAt = node.world.now();
    }
  }

  void onVoteRequest(Peer candidate, Ballot ballot) {
    update();
    if (!mayRingExist() && waiting.voters().contains(candidate) && isLowest(candidate)) {
      votes.abandon();
      if (votes.give(candidate, ballot)) {
        node.traffic.send(candidate, new RingMessage.Vote(ballot));
      }
    }
  }

  void onVote(Peer voter, Ballot ballot) {
    votes.count(voter, ballot);
  }

  /** Asks for votes if it is this node's turn; returns whether the node must create the ring. */
  boolean campaign() {
    long now = node.world.now();
    if (!isCandidate() || !isSettled() || votes.isOverdue(now)) {
      votes.abandon();
    } else if (!votes.isOpen()) {
      List<Peer> voters = waiting.voters();
      votes.open(newRingId, voters, now);
      RingMessage request = new RingMessage.VoteRequest(votes.ballot(newRingId));
      voters.forEach(voter -> node.traffic.send(voter, request));
    }
    return votes.isWon();
  }

  /** Whether enough seeds are waiting, and this node is the one to create the ring. */
  boolean isCandidate() {
    update();
    int present = waiting.voters().size() + 1;
    return hasWaited
        && !mayRingExist()
        && votes.candidate().isEmpty()
        && present >= expected
        && isLowest(node.self)
        && !waiting.own().isEmpty()
        && present > waiting.silentNodes();
  }

  private void update() {
    long now = node.world.now();
    waiting.expire();
    refusedAt.values().removeIf(at -> now - at > WaitingNodes.MAX_AGE.toNanos());
    for (Endpoint address : waiting.listed()) {
      if (listedAt.putIfAbsent(address, now) == null) {
        changedAt = now;
      }
    }
  }

  /** In a fixed list of seeds, the expected majority outweighs a node that refuses. */
  private boolean mayRingExist() {
    return member.isPresent() || (waiting.hasSharedName() && !refusedAt.isEmpty());
  }

  private boolean isLowest(Peer candidate) {
    return Stream.concat(
            waiting.voters().stream(), Stream.of(node.self).filter(any -> !waiting.own().isEmpty()))
        .allMatch(other -> candidate.id().compareTo(other.id()) <= 0);
  }

  private boolean isSettled() {
    return !waiting.hasSharedName() || node.world.now() - changedAt >= SETTLE_TIME.toNanos();
  }

  /** Describes which seeds are waiting, which are missing, and what else delays the ring. */
  String progress() {
    if (member.isPresent()) {
      return "the ring of "
          + member.get()
          + " expects a member at this address; if that ring is gone for good, restart this node";
    }
    List<Endpoint> present =
        new ArrayList<>(waiting.voters().stream().map(Peer::endpoint).toList());
    boolean isSeed = !waiting.own().isEmpty();
    if (isSeed) {
      present.add(node.self.endpoint());
    }
    List<String> parts = new ArrayList<>();
    parts.add(
        "%d of %d expected nodes are waiting, at %s".formatted(present.size(), expected, present));
    if (!waiting.silent().isEmpty()) {
      parts.add("no response from " + waiting.silent());
    }
    if (!isSeed) {
      parts.add("this node, " + node.self.endpoint() + ", is not among the seeds");
    }
    if (present.size() >= expected) {
      obstacle(present.size()).ifPresent(parts::add);
    }
    votes
        .candidate()
        .ifPresent(other -> parts.add("this node has voted for " + other + " to create the ring"));
    return String.join("; ", parts);
  }

  private Optional<String> obstacle(int present) {
    if (mayRingExist()) {
      return Optional.of("the nodes at " + refusedAt.keySet() + " refuse, and may be in a ring");
    } else if (present <= waiting.silentNodes()) {
      return Optional.of("more than half of the seeds' addresses must respond");
    }
    return Optional.of(
            "the ring starts when no new node has appeared for %d s"
                .formatted(SETTLE_TIME.toSeconds()))
        .filter(any -> !isSettled());
  }
}
