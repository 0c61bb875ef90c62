package io.kringle.ring.membership;

import io.kringle.common.Failure;
import io.kringle.common.Timer;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Event;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.ring.membership.RingMessage.IdRequest;
import io.kringle.ring.placement.EvenIds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * One attempt of a node to find its ring, to create it together with other seeds, or to be assigned
 * an id. It interprets the responses of the contact points, and decides when to give up. Every few
 * seconds it logs what the node is waiting for.
 */
final class JoinAttempt {
  static final Duration LOG_INTERVAL = Duration.ofSeconds(5);

  private static final Duration CHECK_INTERVAL = Duration.ofMillis(500);

  final JoinSearch search;
  private final MembershipContext node;
  private final RingMembership membership;
  private final long since;
  private final List<Timer> timers = new ArrayList<>();

  /** Whether the node seeks only an id. */
  private final boolean wantsId;

  /** The contact points that have refused this node's join permanently. */
  private final Set<Endpoint> refusing = new LinkedHashSet<>();

  /** Present if the node may create the ring with other seeds. */
  private final Optional<FoundingQuorum> founding;

  private final OwnName ownName;
  private Timer nextLog = Timer.NONE;
  private Timer nextCheck = Timer.NONE;

  /** Present once a returning node has searched for long enough to serve alone. */
  private Optional<Runnable> serveAlone = Optional.empty();

  JoinAttempt(
      MembershipContext node,
      RingMembership membership,
      JoinSearch.Strategy strategy,
      Supplier<List<Endpoint>> contactPoints,
      Optional<IdRequest> idRequest,
      Optional<FoundingQuorum> founding) {
    this.node = node;
    this.membership = membership;
    this.since = node.world.now();
    this.wantsId = idRequest.isPresent();
    this.founding = founding;
    this.ownName = new OwnName(node.world, node.self.endpoint());
    RingMessage request = RingMessage.JoinRequest.of(node.self, idRequest);
    this.search = new JoinSearch(node.world, request, strategy, node.contacts.seeds, contactPoints);
  }

  void start() {
    nextLog = node.world.after(LOG_INTERVAL, this::log);
    if (founding.isPresent() || ownName.isName()) {
      nextCheck = node.world.after(CHECK_INTERVAL, this::check);
    }
    ownName.refresh();
    search.start();
  }

  void stop() {
    nextLog.cancel();
    nextCheck.cancel();
    timers.forEach(Timer::cancel);
    search.stop();
  }

  /** Looks at the conditions that time alone can fulfil. */
  private void check() {
    nextCheck = node.world.after(CHECK_INTERVAL, this::check);
    ownName.refresh();
    founding.ifPresent(this::foundIfDue);
    serveAlone.ifPresent(this::serveAloneIfReachable);
  }

  /** Runs {@code task} after a delay, but not while this node's own name is late or stale. */
  void serveAloneAfter(Duration delay, Runnable task) {
    after(delay, () -> serveAloneIfReachable(task));
  }

  private void serveAloneIfReachable(Runnable task) {
    boolean isLate = ownName.problem().isPresent() || (ownName.isName() && search.isUnreached());
    serveAlone = Optional.of(task).filter(any -> isLate);
    if (!isLate) {
      task.run();
    } else if (node.world.now() - since >= node.config.joinTimeout().toNanos()
        && !membership.isMember()) {
      timedOut();
    }
  }

  /** Runs a task after a delay, unless the attempt has ended by then. */
  private void after(Duration delay, Runnable task) {
    timers.add(node.world.after(delay, task));
  }

  void limitTime() {
    after(node.config.joinTimeout(), this::timedOut);
  }

  void timedOut() {
    if (ownName.isName() && search.isCutOff()) {
      refuseCutOff();
    } else {
      membership.giveUp(Failure.of(Failure.Kind.UNAVAILABLE, "cannot join a ring: " + missing()));
    }
  }

  private void log() {
    nextLog = node.world.after(LOG_INTERVAL, this::log);
    long seconds = Duration.ofNanos(node.world.now() - since).toSeconds();
    node.world.report(
        Event.of("join-pending").with("elapsed", seconds + "s").with("missing", missing()));
  }

  /** Describes what the node is waiting for. */
  private String missing() {
    if (membership.isMember()) {
      return "responses from " + node.probes.size() + " nodes that will be its ring neighbours";
    }
    List<String> parts = new ArrayList<>();
    ownName.problem().ifPresent(parts::add);
    founding.ifPresent(quorum -> parts.add(quorum.progress()));
    if (founding.isEmpty() && membership.ringId().isEmpty() && isBehindSeedName()) {
      parts.add(
          "a seed name stands for this node too, and no other seed is in a ring; to start a new"
              + " ring, set kringle.expect (--expect) to the number of its first nodes");
    }
    parts.add(search.reasons());
    parts.removeIf(String::isEmpty);
    return String.join("; ", parts);
  }

  private boolean isBehindSeedName() {
    Seeds seeds = node.contacts.seeds;
    return seeds.addresses().stream()
        .anyMatch(each -> node.contacts.isSelf(each) && !seeds.namesOf(each).isEmpty());
  }

  /** Creates the ring if none is found, and the quorum chooses this node. */
  void awaitQuorum() {
    FoundingQuorum quorum = founding.orElseThrow();
    if (wantsId) {
      waited(quorum);
    } else {
      after(FoundingQuorum.WAIT_FOR_MEMBERS, () -> waited(quorum));
    }
  }

  private void waited(FoundingQuorum quorum) {
    quorum.waited();
    limitTime();
    foundIfDue(quorum);
  }

  boolean mayFound() {
    return founding.isPresent();
  }

  private void foundIfDue(FoundingQuorum quorum) {
    if (membership.isMember() || ownName.problem().isPresent()) {
      return;
    }
    if (wantsId && quorum.isCandidate()) {
      onIdReply(Optional.of(node.self.id()), "");
    } else if (!wantsId && quorum.campaign()) {
      membership.founded(quorum.newRingId());
      // A waiting node asks a member that probes it, instead of waiting for its next round.
      RingMessage probe = new RingMessage.Probe(true, List.of(), node.config.zone());
      quorum.voters().forEach(voter -> node.traffic.send(voter, probe));
    }
  }

  /** Handles a message while the node sends join requests. */
  void received(Peer from, RingMessage message) {
    if (message instanceof RingMessage.IdReply || message instanceof RingMessage.JoinReply) {
      membership.sawMember(from.endpoint());
      founding.ifPresent(quorum -> quorum.sawMember(from.endpoint()));
    }
    if (message instanceof RingMessage.JoinRequest request) {
      if (founding.isPresent() && founding.get().onJoinRequest(request.joiner())) {
        search.ask(request.joiner());
      }
    } else if (message instanceof RingMessage.AwaitingQuorum report) {
      onWaiting(from, report);
    } else if (message instanceof RingMessage.VoteRequest request) {
      founding.ifPresent(quorum -> quorum.onVoteRequest(from, request.ballot()));
    } else if (message instanceof RingMessage.Vote vote) {
      founding.ifPresent(quorum -> quorum.onVote(from, vote.ballot()));
      founding.ifPresent(this::foundIfDue);
    } else if (message instanceof RingMessage.IdReply reply && wantsId) {
      onIdReply(reply.id(), reply.reason());
    } else if (message instanceof RingMessage.JoinReply && wantsId) {
      onIdReply(Optional.empty(), "the seed assigns no ids");
    } else if (message instanceof RingMessage.JoinReply reply) {
      membership.onJoinReply(from, reply);
    } else if (message instanceof RingMessage.JoinRefused refused) {
      onRefused(from, refused);
    } else if (message instanceof RingMessage.Probe probe && probe.active()) {
      probedBy(from);
    }
  }

  private void onWaiting(Peer from, RingMessage.AwaitingQuorum report) {
    String reason = "waiting for %d nodes to start a ring".formatted(report.expected());
    founding.ifPresent(quorum -> quorum.onWaiting(from, report));
    report.own().forEach(address -> search.note(address, reason));
    search.answered(from.endpoint(), reason);
    if (membership.seeking().isPresent()) {
      founding.ifPresent(this::foundIfDue);
    }
  }

  private void onIdReply(Optional<Id> id, String reason) {
    if (id.isEmpty()) {
      node.world.report(Event.of("id-not-assigned").with("reason", reason));
    }
    membership.assigned(EvenIds.at(id.orElse(node.self.id()), node.self.id()));
  }

  private void onRefused(Peer from, RingMessage.JoinRefused refused) {
    if (refused.permanent() && isOneNodeEnough()) {
      refuse(refused.reason());
    } else {
      founding.ifPresent(quorum -> quorum.refusedBy(from.endpoint()));
      search.answered(from.endpoint(), refused.reason());
    }
  }

  /** Asks a member for the way in. In a public ring, any node could capture a founder so. */
  private void probedBy(Peer member) {
    if (founding.isEmpty() || isOneNodeEnough()) {
      founding.ifPresent(quorum -> quorum.sawMember(member.endpoint()));
      search.ask(member);
    }
  }

  /** Whether one node's refusal ends the join. In a public ring that node may be hostile. */
  private boolean isOneNodeEnough() {
    return !node.leaves().isLimited();
  }

  /** Handles an alias of this node. A new node gives up if it can have no other seed. */
  void contactIsSelf(Endpoint endpoint) {
    if (node.contacts.isOnlySeed() && membership.ringId().isEmpty() && founding.isEmpty()) {
      membership.giveUp(node.contacts.onlyItself());
    } else {
      search.refused(endpoint, "that is this node");
    }
  }

  /**
   * Gives up joining if no responding contact point can reach this node. A name may be late or
   * stale, so a node that advertises one tries until its time is over.
   */
  void dialBackFailed(Endpoint endpoint, boolean certain, String reason) {
    founding.ifPresent(quorum -> quorum.refusedBy(endpoint));
    search.cannotReach(endpoint, certain, reason);
    if (search.isCutOff() && !ownName.isName()) {
      refuseCutOff();
    }
  }

  private void refuseCutOff() {
    refuse(
        "the nodes that responded cannot connect back to this node; correct the address"
            + " that it advertises: "
            + search.reasons());
  }

  /**
   * Handles a permanent refusal; returns whether it ended the join. A seed's refusal does, except
   * that a node continues while other seeds remain if it rejoins, joins a public ring, or has the
   * address from a name. If the seeds are in another ring, its own may live on in its remembered
   * peers.
   */
  boolean contactRefused(Endpoint endpoint, boolean isOtherRing, String reason) {
    ContactPoints contacts = node.contacts;
    boolean rejoins = membership.ringId().isPresent();
    List<Endpoint> deciding = isOtherRing && rejoins ? contacts.all() : contacts.otherSeeds();
    if (contacts.seeds.configured().isEmpty() || !deciding.contains(endpoint)) {
      return false;
    }
    founding.ifPresent(quorum -> quorum.refusedBy(endpoint));
    refusing.add(endpoint);
    refusing.retainAll(deciding);
    // A stale address of a name may belong to a stranger, and its next answer may be better.
    boolean isFixed = contacts.seeds.namesOf(endpoint).isEmpty();
    boolean ends =
        (!rejoins && isOneNodeEnough() && isFixed)
            || (refusing.containsAll(deciding)
                && (!isOtherRing || contacts.seeds.names().isEmpty()));
    if (ends) {
      refuse("cannot join through the seed " + endpoint + ": " + reason);
    }
    return ends;
  }

  private void refuse(String reason) {
    membership.giveUp(Failure.of(Failure.Kind.REFUSED, reason));
  }
}
