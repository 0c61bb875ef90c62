package io.kringle.node;

import io.kringle.Health;
import io.kringle.NodeInfo;
import io.kringle.RecoveryConsent;
import io.kringle.RingMember;
import io.kringle.common.Ranges;
import io.kringle.common.access.Grant;
import io.kringle.common.access.Role;
import io.kringle.node.config.Release;
import io.kringle.node.config.SharedSettings;
import io.kringle.node.spi.MemberSettings;
import io.kringle.replication.ArcStatus;
import io.kringle.ring.Added;
import io.kringle.ring.Arc;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.Requirement;
import io.kringle.spi.MoveService;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Messages by which nodes inspect and manage each other, such as requests for a description. */
sealed interface NodeMessage extends Message {
  /** The maximum length of a list of neighbours: the size of the largest leaf set. */
  int MAX_PEERS = 64;

  /**
   * A node's description of itself. A malformed text is replaced or dropped instead of rejected, so
   * that a later release may allow more characters.
   */
  record Profile(
      String name, List<String> tags, String version, RingMember.State state, String zone) {

    /** Stands for a node that has never responded. */
    static final Profile UNKNOWN = new Profile("", List.of(), "", RingMember.State.UNREACHABLE, "");

    public Profile {
      tags = List.copyOf(Ranges.atMost("tags", MemberSettings.MAX_TAGS, tags));
    }

    static Profile of(MemberSettings settings, RingMember.State state) {
      return new Profile(
          settings.name().orElse(""),
          settings.tags(),
          Release.VERSION,
          state,
          settings.zone().orElse(""));
    }

    RingMember toMember(Peer peer) {
      return toMember(peer.id(), peer.endpoint());
    }

    RingMember toMember(Id id, Endpoint endpoint) {
      return new RingMember(
          id.toString(),
          endpoint.toString(),
          MemberSettings.isWord(name) ? name : MemberSettings.defaultName(id),
          tags.stream().filter(MemberSettings::isWord).toList(),
          MemberSettings.isWord(version) ? version : Release.UNKNOWN,
          state,
          MemberSettings.isWord(zone) ? zone : endpoint.host());
    }
  }

  /** Asks a node for a {@link MemberReply}, which is much smaller than its description. */
  record MemberQuery() implements NodeMessage {}

  /** A node's profile, its leaves on each side, and its setting {@code replicas}; 0 if unknown. */
  record MemberReply(
      Peer self,
      Profile profile,
      List<Peer> clockwise,
      List<Peer> counterClockwise,
      @Added int replicas)
      implements NodeMessage {
    public MemberReply {
      clockwise = List.copyOf(Ranges.atMost("clockwise", MAX_PEERS, clockwise));
      counterClockwise =
          List.copyOf(Ranges.atMost("counterClockwise", MAX_PEERS, counterClockwise));
    }
  }

  /**
   * Asks a node for its {@link NodeDescription}.
   *
   * @param part empty for all of it. Otherwise the role of an operation that needs only the
   *     members, their replicas, and the names that the sender's token permits
   * @param prefixes restrict the names further, for a node that asks on behalf of another token
   */
  record DescribeNode(Optional<Role> part, List<String> prefixes) implements NodeMessage {
    static final DescribeNode ALL = new DescribeNode(Optional.empty(), Grant.ALL);

    public DescribeNode {
      prefixes = List.copyOf(Ranges.atMost("prefixes", Grant.MAX_PREFIXES, prefixes));
    }

    Requirement requirement() {
      return part.map(Requirement::role).orElse(Requirement.ring(Role.MONITOR));
    }
  }

  /**
   * A node's description of itself.
   *
   * @param ringId empty until the node has joined
   * @param from the first id that the node owns
   * @param to the end of its arc, exclusive
   * @param successor the next node clockwise; the node itself if it is alone
   * @param clockwise its leaves clockwise, nearest first
   * @param counterClockwise its leaves counter-clockwise, nearest first
   * @param arcs its replicas
   * @param stopped the former leaves that announced a temporary stop, and have not returned
   * @param resources the names that its features report
   * @param reserved the ids that it has assigned to nodes that are about to join
   * @param settings its {@link SharedSettings#changed}
   * @param format that of its data; 0 from a node of format 2, which does not report it
   */
  record NodeDescription(
      Peer self,
      Optional<Id> ringId,
      boolean active,
      Id from,
      Id to,
      Peer successor,
      List<Peer> clockwise,
      List<Peer> counterClockwise,
      List<ArcStatus> arcs,
      Profile profile,
      List<Peer> stopped,
      List<Resources> resources,
      NodeVitals vitals,
      ReservedIds reserved,
      @Added List<String> settings,
      @Added int format)
      implements NodeMessage {

    private static final int MAX_SETTINGS = 64;

    public NodeDescription {
      clockwise = List.copyOf(clockwise);
      counterClockwise = List.copyOf(counterClockwise);
      arcs = List.copyOf(arcs);
      stopped = List.copyOf(Ranges.atMost("stopped", MAX_PEERS, stopped));
      resources = List.copyOf(resources);
      settings = settings.stream().limit(MAX_SETTINGS).toList();
    }

    /** Returns the leaves, and the members and learners of the replica groups, with repetitions. */
    Stream<Peer> peers() {
      Stream<List<Peer>> groups =
          arcs.stream().flatMap(arc -> Stream.of(arc.members(), arc.learners()));
      return Stream.concat(Stream.of(clockwise, counterClockwise), groups).flatMap(List::stream);
    }
  }

  /** The wire form of {@link io.kringle.NodeInfo.Vitals}; a negative number is an absent value. */
  record NodeVitals(
      boolean ready,
      List<String> problems,
      List<String> risks,
      List<String> actions,
      List<String> warnings,
      long storedBytes,
      long freeDiskBytes,
      long certificateExpiryMillis) {
    private static final int MAX_LINES = 32;

    /** Enough for all features, each of which limits its own. */
    private static final int MAX_ACTIONS = 64;

    public NodeVitals {
      problems = problems.stream().limit(MAX_LINES).toList();
      risks = risks.stream().limit(MAX_LINES).toList();
      actions = actions.stream().limit(MAX_ACTIONS).toList();
      warnings = warnings.stream().limit(MAX_LINES).toList();
    }

    /** Leaves out the findings, which may name queues and sagas, and the sizes. */
    NodeVitals withoutDetails() {
      return new NodeVitals(ready, List.of(), List.of(), List.of(), List.of(), -1, -1, -1);
    }

    static NodeVitals of(NodeInfo.Vitals vitals) {
      Health health = vitals.health();
      return new NodeVitals(
          health.isReady(),
          health.problems(),
          health.risks(),
          health.actions(),
          health.warnings(),
          vitals.storedBytes().orElse(-1),
          vitals.freeDiskBytes().orElse(-1),
          vitals.certificateExpiry().map(Instant::toEpochMilli).orElse(-1L));
    }
  }

  /** The names of one kind, such as the queues, that a node reports. */
  record Resources(String kind, List<String> names) {
    public Resources {
      names = List.copyOf(names);
    }
  }

  /** The id of a present or future member. */
  record IdClaim(Id id, Endpoint endpoint, String zone) {
    /** Replaces an absent or malformed zone with the default. */
    public IdClaim {
      zone = MemberSettings.isWord(zone) ? zone : endpoint.host();
    }
  }

  /** The reservations of an {@link IdAssigner}. */
  record ReservedIds(List<IdClaim> claims) {
    public ReservedIds {
      claims = Ranges.atMost("claims", IdAssigner.MAX_RESERVATIONS, claims);
    }
  }

  /**
   * Asks the owner of a sector's first id for an {@link AssignedId} in that sector.
   *
   * @param joiner the new node, with the id that it has so far
   * @param founders as in the joiner's request
   * @param sectorBits the sector holds the ids that share this many leading bits with the joiner's
   */
  record AssignId(IdClaim joiner, int founders, int sectorBits) implements NodeMessage {
    static final int MAX_BITS = 24;

    public AssignId {
      Ranges.within("sectorBits", sectorBits, 0, MAX_BITS);
    }

    Arc sector() {
      long size = sectorBits == 0 ? 0 : 1L << (Long.SIZE - sectorBits);
      long start = joiner.id().high() & -size;
      return new Arc(Id.fromWords(start, 0, 0), Id.fromWords(start + size, 0, 0));
    }
  }

  /** The reply to {@link AssignId}. */
  record AssignedId(Id id) implements NodeMessage {}

  /** Asks a member for a {@link ClockReply}. */
  record ClockQuery() implements NodeMessage {}

  /**
   * A member's {@link SteadyClock}, in milliseconds since 1970.
   *
   * @param agreedMillis its time of day, once that is checked
   */
  record ClockReply(long millis, @Added Optional<Long> agreedMillis) implements NodeMessage {}

  /** Asks the owner of an id for the number of hops that this message took. */
  record CountHops() implements NodeMessage {}

  /** The reply to {@link CountHops}. */
  record HopCount(int hops) implements NodeMessage {
    public HopCount {
      Ranges.count("hops", hops);
    }
  }

  /** Asks a member to recover its replica. It replies with the result or {@link RecoveryFailed}. */
  record RecoverArc(long arc, RecoveryConsent consent) implements NodeMessage {}

  /** Tells why a member could not answer {@link RecoverArc}. */
  record RecoveryFailed(String reason) implements NodeMessage {}

  /** Asks the member with this id for a {@link MoveReply}. */
  record MoveQuery(Id node) implements NodeMessage {}

  /** Starts a move: see {@link MoveService#start}. */
  record MoveRequest(Id node, Id target, long timeoutMillis) implements NodeMessage {
    public MoveRequest {
      Ranges.notNegative("the timeout", timeoutMillis);
      Ranges.atMost("the timeout", MoveService.MAX_TIMEOUT.toMillis(), timeoutMillis);
    }
  }

  /** A member's part in moves. */
  record MoveReply(MoveService.Status status) implements NodeMessage {}
}
