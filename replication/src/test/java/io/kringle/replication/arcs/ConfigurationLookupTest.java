package io.kringle.replication.arcs;

import static io.kringle.replication.raft.ReplicaFixture.ARC;
import static io.kringle.replication.raft.ReplicaFixture.peer;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.common.Result;
import io.kringle.replication.ReplicationConfig;
import io.kringle.replication.arcs.transfer.SnapshotTransfers;
import io.kringle.replication.context.ReplicationContext;
import io.kringle.replication.context.RequestContext;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.MemberMessage;
import io.kringle.replication.messages.stored.Configuration;
import io.kringle.replication.messages.stored.PastMerge;
import io.kringle.replication.protocol.Disk;
import io.kringle.replication.raft.ReplicaFixture;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.routing.AskOptions;
import io.kringle.routing.DeliveryHandler;
import io.kringle.routing.ForwardHook;
import io.kringle.routing.Routing;
import io.kringle.routing.SentOnce;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Which accounts of an arc's members a node believes, of those that it has never heard of. */
class ConfigurationLookupTest {
  private static final Peer SELF = peer(8);
  private static final Peer GONE = peer(0);
  private static final Peer REMOVED = peer(1);
  private static final Peer ADDED = peer(6);

  private final ReplicaFixture fixture = new ReplicaFixture(SELF, GONE, REMOVED);
  private final Map<Id, Message> answers = new TreeMap<>();
  private final ReplicationContext node =
      new ReplicationContext(
          new RequestContext(
              fixture.world, fixture.codec, fixture.ring, new Answers(), ReplicationConfig.DEFAULT),
          new Disk().open(fixture.world),
          fixture);

  /** Nodes without an answer of their own say that they have no replica. */
  private final class Answers implements Routing {
    @Override
    public void tell(Peer peer, SentOnce message) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void ask(Id key, Message request, AskOptions options, Consumer<Result<Message>> done) {
      Message nothing = ClientMessage.NotLeader.UNKNOWN;
      fixture.world.after(
          Duration.ZERO, () -> done.accept(Result.ok(answers.getOrDefault(key, nothing))));
    }

    @Override
    public void ask(
        Peer peer, Message request, AskOptions options, Consumer<Result<Message>> done) {
      ask(peer.id(), request, options, done);
    }

    @Override
    public void route(Id key, Message message) {
      throw new UnsupportedOperationException();
    }

    @Override
    public OptionalLong roundTripNanos(Id peer) {
      return OptionalLong.empty();
    }

    @Override
    public List<Peer> contacts() {
      return List.of();
    }

    @Override
    public <M extends Message> void onDeliver(Class<M> type, DeliveryHandler<M> handler) {
      throw new UnsupportedOperationException();
    }

    @Override
    public <M extends Message> void onForward(Class<M> type, ForwardHook<M> hook) {
      throw new UnsupportedOperationException();
    }
  }

  /** Of the arc that this node votes in. */
  private final class AboutTheArc implements ConfigurationLookup.Checks {
    @Override
    public long arc() {
      return ARC;
    }

    @Override
    public Id from() {
      return GONE.id();
    }

    @Override
    public boolean isAbout(ConfigurationReport report) {
      return report.arc() == ARC;
    }

    @Override
    public boolean knows(Peer voter) {
      return fixture.replica.configurations.contains(voter);
    }

    @Override
    public boolean isKeptHere() {
      return true;
    }

    @Override
    public boolean isEquallyStale(ConfigurationReport report) {
      return false;
    }

    @Override
    public boolean isUseful(ConfigurationReport report) {
      return true;
    }
  }

  private static Configuration of(long generation, Peer... voters) {
    return new Configuration(
        Id.ZERO, Id.ZERO, generation, List.of(voters), List.of(), Optional.empty());
  }

  private static ClientMessage.ConfigurationReply vouched(
      Peer by, long term, Configuration committed, Configuration newest) {
    return new ClientMessage.ConfigurationReply(by, ARC, term, committed, newest, List.of(), false);
  }

  private Optional<ConfigurationReport> lookUp() {
    return lookUp(new AboutTheArc());
  }

  private Optional<ConfigurationReport> lookUp(ConfigurationLookup.Checks terms) {
    // Nodes that stand nearer to the arc than the one that was added.
    fixture.ring.see(List.of(SELF, REMOVED, peer(2), peer(3), peer(15), ADDED), List.of());
    return lookUpAsRingIs(terms);
  }

  private Optional<ConfigurationReport> lookUpAsRingIs(ConfigurationLookup.Checks terms) {
    List<Optional<ConfigurationReport>> found = new ArrayList<>();
    new ConfigurationLookup(node, terms, found::add).begin(List.of(GONE, REMOVED, ADDED));
    fixture.world.run(Duration.ofSeconds(3));
    assertThat(found).hasSize(1);
    return found.get(0);
  }

  /** The one that was added has not heard that the removal is committed, and the third is gone. */
  @Test
  void trustsReportBackedByUncommittedConfiguration() {
    answers.put(
        ADDED.id(), vouched(ADDED, 5, of(2, SELF, GONE, REMOVED, ADDED), of(3, SELF, GONE, ADDED)));
    assertThat(lookUp()).map(ConfigurationReport::by).contains(ADDED);
  }

  @Test
  void ignoresReportFromOneOfFourVoters() {
    Configuration four = of(2, SELF, GONE, peer(2), ADDED);
    answers.put(ADDED.id(), vouched(ADDED, 5, four, four));
    assertThat(lookUp()).isEmpty();
  }

  private RaftGroup late() {
    return new RaftGroup(
        node,
        new SnapshotTransfers(fixture.world, node.config.transfer()),
        new Subjects(),
        ARC,
        fixture.replica.meta());
  }

  /** A voter that came later speaks to this node; the third one is gone for good. */
  private Optional<ConfigurationReport> lookUpLaterVoter(boolean isFellowLed) {
    Configuration before = of(2, SELF, GONE, REMOVED);
    Configuration now = of(9, SELF, peer(4), ADDED);
    answers.put(
        ADDED.id(), new ClientMessage.ConfigurationReply(ADDED, ARC, 7, now, now, List.of(), true));
    answers.put(
        REMOVED.id(),
        new ClientMessage.ConfigurationReply(
            REMOVED, ARC, 5, before, before, List.of(), !isFellowLed));
    MemberMessage.Removed word =
        new MemberMessage.Removed(ARC, 9, 7, List.of(), Optional.empty(), List.of());
    return lookUp(new MessageChecks(late(), ADDED, word, true));
  }

  @Test
  void outdatedMemberDoesNotHideNewerVoter() {
    assertThat(lookUpLaterVoter(false)).map(ConfigurationReport::by).contains(ADDED);
  }

  @Test
  void trustsMemberThatHasLeaderOverUnknownVoter() {
    assertThat(lookUpLaterVoter(true)).isEmpty();
  }

  @Test
  void trustsUnknownVoterThatAKnownLearnerBacks() {
    Configuration now =
        new Configuration(
            Id.ZERO, Id.ZERO, 9, List.of(SELF, GONE, ADDED), List.of(REMOVED), Optional.empty());
    answers.put(ADDED.id(), vouched(ADDED, 7, now, now));
    answers.put(REMOVED.id(), vouched(REMOVED, 7, now, now));
    MemberMessage.Removed word =
        new MemberMessage.Removed(ARC, 9, 7, List.of(), Optional.empty(), List.of());
    // The known member is not among the nodes that may answer for the owner.
    fixture.ring.see(List.of(SELF, peer(2), peer(3), peer(14), peer(15), ADDED), List.of());

    assertThat(lookUpAsRingIs(new MessageChecks(late(), ADDED, word, true)))
        .hasValueSatisfying(report -> assertThat(report.names(ADDED)).isTrue());
  }

  /** Other nodes have the arc by another number, and one says so to this node. */
  private Optional<ConfigurationReport> lookUpSuccessor(boolean isInQuestion, boolean isFellowLed) {
    long successor = ARC + 1;
    Configuration before = of(2, SELF, GONE, REMOVED);
    Configuration now = of(9, peer(2), peer(3), ADDED);
    for (Peer voter : now.voters()) {
      answers.put(
          voter.id(),
          new ClientMessage.ConfigurationReply(voter, successor, 7, now, now, List.of(), false));
    }
    answers.put(
        REMOVED.id(),
        new ClientMessage.ConfigurationReply(
            REMOVED, ARC, 5, before, before, List.of(), !isFellowLed));
    MemberMessage.Removed word =
        new MemberMessage.Removed(
            ARC, 9, 7, List.of(), Optional.of(PastMerge.into(ARC, successor, 7, now)), List.of());
    return lookUp(new MessageChecks(late(), peer(2), word, isInQuestion));
  }

  /** The nearest node to the arc has missed what became of it as well, and would speak for it. */
  @Test
  void outdatedMemberDoesNotHideSuccessorArc() {
    assertThat(lookUpSuccessor(true, false)).map(ConfigurationReport::arc).contains(ARC + 1);
  }

  @Test
  void ignoresSuccessorArcWhileArcHasLeader() {
    assertThat(lookUpSuccessor(true, true)).isEmpty();
  }

  /** As while a leader is being elected. */
  @Test
  void ignoresSuccessorArcWhileArcIsBrieflyLeaderless() {
    assertThat(lookUpSuccessor(false, false)).isEmpty();
  }
}
