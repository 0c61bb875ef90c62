package io.kringle.replication.arcs;

import io.kringle.RecoveryConsent;
import io.kringle.common.Async;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.common.io.Logs;
import io.kringle.replication.ArcStorage.Batch;
import io.kringle.replication.Recovery;
import io.kringle.replication.context.ReplicationContext;
import io.kringle.replication.messages.RecoveryMessage;
import io.kringle.replication.messages.stored.ArcMeta;
import io.kringle.replication.messages.stored.Configuration;
import io.kringle.replication.messages.stored.Entry;
import io.kringle.replication.messages.stored.RecoveryFence;
import io.kringle.replication.raft.Replica;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;

/**
 * Forces a key range (arc) back into service after it has permanently lost its Raft majority. One
 * replica continues alone, and shuts the others out ({@link RecoveryFence}). First it surveys all
 * nodes that may have more of the arc. One survey runs at a time.
 */
public final class Recoveries {
  private static final Logger LOG = Logs.get(Recoveries.class);
  private static final Duration RETRY_INTERVAL = Duration.ofMillis(700);
  private static final int MAX_ATTEMPTS = 3;

  private final ReplicationContext node;
  private final Map<Long, RaftGroup> groups;
  private final RaftGroup.Adoption adoption;
  private Optional<Survey> inFlight = Optional.empty();

  private record Survey(
      long number,
      RaftGroup group,
      RecoveryConsent consent,
      Consumer<Result<Recovery>> done,
      Map<Id, RecoverySurvey.Response> answers) {}

  public Recoveries(
      ReplicationContext node, Map<Long, RaftGroup> groups, RaftGroup.Adoption adoption) {
    this.node = node;
    this.groups = groups;
    this.adoption = adoption;
  }

  public void recover(long arc, RecoveryConsent consent, Consumer<Result<Recovery>> done) {
    RaftGroup group = groups.get(arc);
    if (group == null) {
      done.accept(
          Result.failed(
              Failure.Kind.INVALID, "this node has no replica of arc %016x".formatted(arc)));
    } else if (inFlight.isPresent()) {
      String reason = "this node is already recovering an arc (key range); retry later";
      done.accept(Result.failed(Failure.Kind.OVERLOADED, reason));
    } else {
      Survey survey =
          new Survey(node.world.random().nextLong(), group, consent, done, new TreeMap<>());
      inFlight = Optional.of(survey);
      send(survey, 1);
    }
  }

  /** Surveys the members and all neighbours: the group may have moved on without this replica. */
  private void send(Survey survey, int time) {
    Replica replica = survey.group().replica;
    List<Peer> silent =
        RecoverySurvey.recipients(survey.group()).stream()
            .filter(peer -> !survey.answers().containsKey(peer.id()))
            .toList();
    if (silent.isEmpty() || time > MAX_ATTEMPTS) {
      inFlight = Optional.empty();
      decide(survey);
      return;
    }
    Arc range = replica.range();
    long number = survey.number();
    node.sendToOthers(
        silent,
        new RecoveryMessage.Survey(
            replica.arc, replica.generation(), replica.term(), number, range.from(), range.to()));
    node.world.after(RETRY_INTERVAL, () -> send(survey, time + 1));
  }

  /** Handles a survey, or a reply to one. */
  public void received(Peer from, RecoveryMessage message) {
    if (message instanceof RecoveryMessage.Survey survey) {
      onSurvey(from, survey);
    } else if (message instanceof RecoveryMessage.SurveyReply reply) {
      RecoverySurvey.Response answer = new RecoverySurvey.Response(from, reply.replicas());
      inFlight
          .filter(survey -> survey.number() == reply.number())
          .ifPresent(survey -> survey.answers().put(from.id(), answer));
    }
  }

  private void onSurvey(Peer from, RecoveryMessage.Survey survey) {
    Arc range = new Arc(survey.from(), survey.to());
    List<RecoveryMessage.ReplicaInfo> holdings =
        groups.values().stream()
            .filter(group -> group.replica.range().overlaps(range))
            .map(RecoverySurvey::replicaInfo)
            .toList();
    node.send(
        from,
        new RecoveryMessage.SurveyReply(
            survey.arc(), survey.generation(), survey.term(), survey.number(), holdings));
  }

  private void decide(Survey survey) {
    RaftGroup group = survey.group();
    if (groups.get(group.replica.arc) != group) {
      String reason =
          "the recovery was abandoned, because this node's replica of the arc was removed in the"
              + " meantime";
      survey.done().accept(Result.failed(Failure.Kind.UNAVAILABLE, reason));
      return;
    }
    RecoverySurvey answers = new RecoverySurvey(group, List.copyOf(survey.answers().values()));
    Recovery found = answers.result();
    boolean isEnough =
        survey.consent() == RecoveryConsent.LOSE_RECORDS
            || (survey.consent() == RecoveryConsent.LOSE_WRITES && found.complete());
    if (isEnough && found.obstacles().isEmpty()) {
      forceRecovery(group, found, answers, survey.done());
    } else {
      survey.done().accept(Result.ok(found));
    }
  }

  /** Treats the whole log as committed: no majority is left that could decide otherwise. */
  private void forceRecovery(
      RaftGroup group, Recovery found, RecoverySurvey answers, Consumer<Result<Recovery>> done) {
    Replica replica = group.replica;
    LOG.warn(
        "Recovering {} from this replica alone, because the majority is lost. Its Raft log ends at"
            + " entry {} of term {}; later writes that only other replicas had are lost. Previous"
            + " members: {}",
        group,
        found.lastIndex(),
        found.lastTerm(),
        replica.configuration());
    long generation = answers.highestGeneration();
    List<Arc> continued = found.continued();
    List<RaftGroup> parts = group.applyAll() ? splitAround(group, continued) : List.of();
    if (parts.isEmpty()) {
      done.accept(
          Result.failed(
              Failure.Kind.UNAVAILABLE,
              "cannot recover the arc (key range) on this node, because its replica could not apply"
                  + " the rest of its Raft log; try the recovery on another node that has a"
                  + " replica"));
      return;
    }
    List<RaftGroup> rest = new ArrayList<>();
    for (RaftGroup part : parts) {
      if (continued.stream().anyMatch(part.replica.range()::overlaps)) {
        part.setAsideLostWrites(OptionalLong.empty());
      } else {
        rest.add(part);
      }
    }
    Function<RaftGroup, Async<Recovery>> recover =
        part -> stored -> continueAlone(part, found, generation, stored);
    Async.all(rest, parts.size(), recover).map(all -> found.asRecovered()).start(done);
  }

  /** Splits a replica at the ends of some ranges, and returns its parts; none if that fails. */
  private List<RaftGroup> splitAround(RaftGroup whole, List<Arc> ranges) {
    List<RaftGroup> parts = new ArrayList<>(List.of(whole));
    for (Id end : ranges.stream().flatMap(range -> Stream.of(range.from(), range.to())).toList()) {
      Optional<RaftGroup> part =
          parts.stream().filter(each -> each.replica.range().canSplit(end)).findFirst();
      if (part.isPresent()) {
        if (!part.get().splitAlone(end)) {
          return new ArrayList<>();
        }
        groups.values().stream()
            .filter(each -> each.replica.range().from().equals(end))
            .forEach(parts::add);
      }
    }
    return parts;
  }

  private void continueAlone(
      RaftGroup group, Recovery found, long generation, Consumer<Result<Recovery>> done) {
    Replica replica = group.replica;
    RecoveryFence fence =
        RecoveryFence.by(replica.arc, replica.configuration(), generation, node.world.random());
    Batch batch = node.storage.batch();
    if (found.complete()) {
      fence = fence.after(replica.log.last(), replica.log.termsUpTo(replica.log.last()));
    } else {
      group.subjects.mend(replica.range(), batch);
    }
    Configuration alone = replica.configuration().recovered(fence, node.self());
    replace(
        group,
        replica.meta().recovered(alone, Instant.ofEpochMilli(node.world.wallClock())),
        batch,
        true,
        result -> done.accept(result.map(stored -> found)));
    node.doubts.clear(alone.arc());
    node.counters.recovered++;
    node.world.report(
        replica
            .event("arc-recovered")
            .with("index", found.lastIndex())
            .with("term", found.lastTerm()));
  }

  /**
   * Continues a replica in the lineage that its {@link Entry.Resume} starts. Records that were
   * copied from a replica that was further on may reflect lost entries, and are copied again.
   */
  public void resume(RaftGroup group, Entry.Resume entry) {
    Replica replica = group.replica;
    Configuration resumed = replica.configurations.applied().resumed(entry.fence());
    LOG.warn(
        "{} resumes from the best log that is left, and may have lost acknowledged writes: most of"
            + " its replicas had lost their latest ones",
        group);
    node.world.report(replica.event("arc-resumed").with("index", replica.applied()));
    ArcMeta meta = replica.meta().recovered(resumed, Instant.ofEpochMilli(entry.timeOfDay()));
    if (replica.copied() >= replica.applied()) {
      meta =
          ArcMeta.keepingRecords(
              resumed, meta.term(), replica.applied(), meta.marks(), meta.time());
    }
    replace(group, meta, node.storage.batch(), replica.isLeader(), result -> {});
    if (group.reinstatement.isExpected()) {
      node.doubts.clear(resumed.arc());
    }
  }

  /** Replaces a replica with a new one of the same arc, and keeps the records. */
  private void replace(
      RaftGroup group, ArcMeta meta, Batch batch, boolean campaigns, Consumer<Result<Void>> done) {
    long arc = group.replica.arc;
    group.retire();
    node.dataReplaced(meta.configuration().arc());
    group.replica.log.erase(batch);
    batch.putMeta(arc, Bytes.of(node.codec.encode(meta)));
    node.replicas.forget(arc);
    RaftGroup other = adoption.adopt(arc, meta);
    other.election.begin();
    node.storage.commit(
        batch,
        result -> {
          other.replica.checked(result);
          if (other.replica.isAlive() && campaigns) {
            other.election.campaignNow();
          }
          done.accept(result);
        });
  }
}
