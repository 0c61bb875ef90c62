package io.kringle.ring.membership;

import io.kringle.common.Failure;
import io.kringle.common.Invariant;
import io.kringle.common.Periodic;
import io.kringle.common.Result;
import io.kringle.common.Timer;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.LeafSet;
import io.kringle.ring.OtherRing;
import io.kringle.ring.Peer;
import io.kringle.ring.RingListener;
import io.kringle.ring.World;
import io.kringle.ring.membership.RingMessage.LeavesReply;
import io.kringle.ring.membership.RingMessage.LeavesRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Tracks the nodes of a ring for a client, a node that uses the ring but stores no data. Not
 * thread-safe. See docs/internals/clients.md.
 *
 * <p>The client polls one member for its leaves: its <em>contact</em>, the closest member to the
 * client's id that it can dial. The same request probes any member that is suspected. Members keep
 * nothing about the client. Without a contact, the client also tries its seeds and remembered peers
 * ({@link ClientSearch}).
 *
 * <p>Invariants: the leaves are the nearest of the contact's latest report that the client has not
 * found dead; with {@value #MAX_PROBES} probes in flight, only the contact is probed in addition.
 */
public final class ClientRing implements Membership {

  private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);

  /** The interval after {@link #SETTLING} without a change or failure. It saves idle traffic. */
  private static final Duration CALM_POLL_INTERVAL = Duration.ofSeconds(30);

  private static final Duration SETTLING = Duration.ofMinutes(1);
  private static final int MAX_PROBES = 64;

  /** A client that knows its ring starts without a member after this time. */
  private static final Duration RESUME_WAIT = Duration.ofMillis(500);

  /** The time allowed for sending the last messages of the other layers. */
  private static final Duration LEAVE_DELAY = Duration.ofMillis(100);

  private final World world;
  private final RingConfig config;
  private final Peer self;
  private final RememberedPeers remembered;
  private final KnownMembers members;
  private final ClientSearch search;
  private final List<RingListener> listeners = new ArrayList<>();
  private final ClientProbes probes;
  private LeafSet leaves;
  private Optional<Id> ringId = Optional.empty();
  private Optional<Peer> contact = Optional.empty();

  /** The latest report: the contact that made it, and its leaves. */
  private List<Peer> reported = List.of();

  private long digest;
  private long disturbedAt;
  private long polledAt;
  private Consumer<Result<Id>> done = result -> {};
  private Timer polling = Timer.NONE;
  private Timer entering = Timer.NONE;
  private boolean isRunning;
  private boolean isActive;

  /** Creates a client outside any ring. Updates {@code remembered}, the members of earlier runs. */
  public ClientRing(World world, RingConfig config, Peer self, RememberedPeers remembered) {
    this.world = world;
    this.config = config;
    this.self = self;
    this.remembered = remembered;
    search = new ClientSearch(world, self.endpoint(), remembered);
    probes = new ClientProbes(world, config.probeTimeout(), new ProbeListener());
    members = new KnownMembers(world);
    leaves = LeafSet.alone(self, config.leafSetSize());
  }

  @Override
  public void join(List<Endpoint> seeds, Consumer<Result<Id>> done) {
    if (seeds.isEmpty()) {
      done.accept(
          Result.failed(
              Failure.Kind.REFUSED,
              "a client cannot start a ring: name members in kringle.seeds (--seeds HOST:PORT)"));
      return;
    }
    start(seeds, done);
    entering = search.limit(config, this::activate, why -> stop(Failure.Kind.UNAVAILABLE, why));
  }

  @Override
  public void resume(Id knownRingId, List<Endpoint> seeds, Consumer<Result<Id>> done) {
    ringId = Optional.of(knownRingId);
    start(seeds, done);
    entering = world.after(RESUME_WAIT, this::activate);
  }

  private void start(List<Endpoint> given, Consumer<Result<Id>> whenDone) {
    search.setSeeds(given);
    done = whenDone;
    isRunning = true;
    polling = Periodic.every(world, () -> POLL_INTERVAL, this::poll);
    search.start();
  }

  /** Serves calls. Without a ring id, the join stays pending until a member responds. */
  private void activate() {
    entering.cancel();
    if (!isActive) {
      isActive = true;
      each(RingListener::joined);
    }
    ringId.ifPresent(known -> finish(Result.ok(known)));
  }

  @Override
  public void leave(Runnable whenDone) {
    stop(Failure.Kind.CLOSED, "the node has left");
    world.after(LEAVE_DELAY, whenDone);
  }

  /** Stops sending, and fails a pending join. */
  private void stop(Failure.Kind kind, String reason) {
    isRunning = false;
    isActive = false;
    entering.cancel();
    polling.cancel();
    search.stop();
    probes.clear();
    finish(Result.failed(kind, reason));
  }

  private void finish(Result<Id> result) {
    Consumer<Result<Id>> callback = done;
    done = ignored -> {};
    callback.accept(result);
  }

  private void poll() {
    members.expire();
    long now = world.now();
    if (contact.isEmpty()) {
      disturbedAt = now;
      search.poll();
    }
    if (now - disturbedAt < SETTLING.toNanos() || now - polledAt >= CALM_POLL_INTERVAL.toNanos()) {
      polledAt = now;
      probeContact();
    }
  }

  /** Probes the contact, or else the best candidate. */
  private void probeContact() {
    contact
        .or(() -> closestMember(self.id(), any -> true))
        .ifPresentOrElse(this::probe, search::start);
  }

  private void probe(Peer member) {
    boolean hasRoom = probes.size() < MAX_PROBES || isContact(member);
    if (isRunning && hasRoom) {
      probes.begin(member);
    }
  }

  private final class ProbeListener implements ClientProbes.Listener {
    @Override
    public void send(Peer member) {
      world.send(member, new LeavesRequest(isContact(member) ? digest : 0));
    }

    @Override
    public void check(Id entry) {
      members.find(entry).ifPresent(ClientRing.this::probe);
    }

    @Override
    public void suspected(Peer member) {
      reportSuspicion(member);
    }

    @Override
    public void dead(Peer member) {
      died(member);
    }

    @Override
    public void cutOff(Peer member) {
      contact = contact.filter(present -> !isContact(member));
      if (contact.isEmpty()) {
        search.start();
      }
    }
  }

  /**
   * Members that are idle send few heartbeats, so they may depend on a client to notice a death.
   */
  private void reportSuspicion(Peer member) {
    closestMember(member.id(), other -> !other.id().equals(member.id()))
        .ifPresent(neighbour -> world.send(neighbour, new RingMessage.Suspected(member)));
  }

  private boolean isContact(Peer member) {
    return contact.filter(present -> present.id().equals(member.id())).isPresent();
  }

  private void died(Peer member) {
    probes.end(member);
    contact = contact.filter(present -> !isContact(member));
    if (members.died(member.id())) {
      remembered.failed(member.endpoint());
      updateLeaves();
      each(listener -> listener.lost(member));
    }
    if (contact.isEmpty()) {
      probeContact();
    }
  }

  @Override
  public void heard(Peer from) {
    if (isRunning && !from.isClient() && members.heard(from)) {
      updateLeaves();
    }
  }

  @Override
  public void received(Peer from, RingMessage message) {
    if (!isRunning || from.isClient()) {
      return;
    }
    if (message instanceof LeavesReply reply
        && !reply.ringId().equals(ringId.orElse(reply.ringId()))) {
      died(from);
      otherRing(from.endpoint(), new OtherRing(reply.ringId(), false), "it is in another ring");
    } else if (message instanceof LeavesReply reply) {
      search.endOutage();
      probes.answered(from);
      heard(from);
      onLeaves(from, reply);
    } else if (message instanceof RingMessage.JoinRefused refused) {
      search.refused(from.endpoint(), refused.reason());
      died(from);
    }
  }

  /** Makes the sender the contact, unless it names a closer member, which is then asked. */
  private void onLeaves(Peer from, LeavesReply reply) {
    if (isContact(from) && reply.members().isEmpty() && reply.digest() == digest) {
      discovered(reported);
      probeCloser(from, reported);
      return;
    }
    discovered(reply.members());
    boolean isWorse = contact.filter(present -> isCloser(present, from)).isPresent();
    if (isWorse || reply.members().isEmpty()) {
      return;
    }
    if (probeCloser(from, reply.members()) && !isContact(from)) {
      return;
    }
    search.stop();
    ringId = Optional.of(reply.ringId());
    contact = Optional.of(from);
    reported = reply.members().stream().filter(this::isMember).toList();
    digest = reply.digest();
    reported.stream().filter(each -> each.endpoint().isDialable()).forEach(remembered::reached);
    updateLeaves();
    activate();
  }

  /** Probes the best of the candidates if it is closer than {@code than}; returns whether it is. */
  private boolean probeCloser(Peer than, List<Peer> candidates) {
    Optional<Peer> closer =
        KnownMembers.closest(
            self.id(), candidates, each -> isCloser(each, than) && !isFailed(each.id()));
    closer.ifPresent(this::probe);
    return closer.isPresent();
  }

  private boolean isCloser(Peer one, Peer other) {
    return !one.id().equals(other.id()) && self.id().isCloserTo(one.id(), other.id());
  }

  private boolean isMember(Peer peer) {
    return !peer.isClient() && !peer.id().equals(self.id());
  }

  private void updateLeaves() {
    LeafSet before = leaves;
    LeafSet after =
        before.aloneFor(self).with(reported.stream().filter(each -> !isFailed(each.id())).toList());
    if (after.equals(before)) {
      return;
    }
    leaves = after;
    disturbedAt = world.now();
    each(listener -> listener.leafSetChanged(before, after));
    for (Peer leaf : before.peers()) {
      if (!after.peers().contains(leaf)) {
        if (after.wants(leaf)) {
          suspect(leaf);
        }
        // As on a member, a leaf that a closer one has displaced has not departed.
        if (after.wants(leaf) || after.contains(leaf.id()) || isFailed(leaf.id())) {
          each(listener -> listener.departed(leaf, false));
        }
      }
    }
    after.peers().stream()
        .filter(leaf -> !before.peers().contains(leaf))
        .forEach(leaf -> each(listener -> listener.arrived(leaf)));
  }

  private void each(Consumer<RingListener> upcall) {
    List.copyOf(listeners).forEach(upcall);
  }

  /** One lost connection proves nothing, since the member may have closed it; a second one does. */
  @Override
  public void unreachable(Peer peer, String reason) {
    if (probes.isInFlight(peer)) {
      reportSuspicion(peer);
      died(peer);
    } else {
      suspect(peer);
    }
    judge(evidence -> evidence.failed(peer));
  }

  @Override
  public void tunnelFailed(Peer peer, String reason) {
    if (!probes.tunnelFailed(peer)) {
      suspect(peer);
    }
    judge(evidence -> evidence.failed(peer));
  }

  @Override
  public void contactFailed(Endpoint endpoint, String reason) {
    search.refused(endpoint, reason);
    judge(evidence -> evidence.silent(endpoint));
  }

  @Override
  public void otherRing(Endpoint endpoint, OtherRing ring, String reason) {
    search.refused(endpoint, reason);
    judge(evidence -> evidence.foreign(endpoint));
  }

  /** Adds evidence while the client has lost its ring, and ends the client if it is replaced. */
  private void judge(Consumer<RingReplacement> news) {
    if (!isRunning || contact.isPresent() || ringId.isEmpty()) {
      return;
    }
    RingReplacement evidence = search.outage(reported);
    news.accept(evidence);
    if (evidence.isCertain()) {
      String reason =
          "the ring %s of this client has been replaced: none of its members responds, and another ring responds at %s; restart the client to join that ring"
              .formatted(ringId.get(), evidence.foreign());
      each(listener -> listener.ringReplaced(reason));
      stop(Failure.Kind.REFUSED, reason);
    }
  }

  /** A permanent refusal by a seed is a configuration error, and ends the join. */
  @Override
  public void contactRefused(Endpoint endpoint, String reason) {
    if (isRunning && !isActive && search.isFinalRefusal(endpoint)) {
      stop(Failure.Kind.REFUSED, endpoint + " refused this node: " + reason);
    } else {
      contactFailed(endpoint, reason);
    }
  }

  /**
   * Two processes with one id want the same contact, which accepts only the first. So a client that
   * has a contact continues, even if the other process has reached some member before it.
   */
  @Override
  public void duplicateDetected(String reason) {
    if (!isActive) {
      stop(Failure.Kind.REFUSED, reason);
    } else if (contact.isEmpty()) {
      each(listener -> listener.duplicateDetected(reason));
    }
  }

  @Override
  public Optional<String> problem() {
    return leaves.peers().isEmpty() || (contact.isEmpty() && search.isRunning())
        ? Optional.of("the client reaches no member of its ring: " + search.reasons())
        : Optional.empty();
  }

  @Override
  public Optional<Id> ringId() {
    return ringId;
  }

  @Override
  public Peer self() {
    return self;
  }

  @Override
  public boolean isActive() {
    return isActive;
  }

  @Override
  public LeafSet leafSet() {
    return leaves;
  }

  @Override
  public boolean owns(Id key) {
    return false;
  }

  @Override
  public Optional<Peer> closestMember(Id key, Predicate<Peer> usable) {
    return members.closest(key, usable);
  }

  @Override
  public Optional<Peer> find(Id id) {
    return members.find(id).or(() -> remembered.find(id));
  }

  @Override
  public boolean isFailed(Id peer) {
    return members.isDead(peer);
  }

  @Override
  public void suspect(Peer peer) {
    if (isMember(peer) && !isFailed(peer.id())) {
      disturbedAt = world.now();
      probe(peer);
    }
  }

  @Override
  public List<Endpoint> contactPoints() {
    return search.contactPoints();
  }

  /** Learns of members. One that this client believes dead is probed, since it may be back. */
  @Override
  public void discovered(List<Peer> peers) {
    for (Peer peer : peers) {
      if (isMember(peer)) {
        members.reported(peer);
        if (isFailed(peer.id()) && !members.diedWithin(peer.id(), config.probeTimeout())) {
          probe(peer);
        }
      }
    }
  }

  @Override
  public void listen(RingListener listener) {
    listeners.add(listener);
  }

  @Override
  public int probing() {
    return probes.size();
  }

  @Override
  public int failed() {
    return members.dead();
  }

  @Override
  public void checkInvariants() {
    members.checkInvariants(leaves.peers());
    Invariant.holds(isRunning || probes.size() == 0, "a client that has stopped probes members");
  }
}
