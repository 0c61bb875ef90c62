package io.kringle.replication.watches;

import io.kringle.replication.Reads;
import io.kringle.replication.arcs.leader.ArcLeader;
import io.kringle.replication.arcs.leader.DecodedRow;
import io.kringle.replication.arcs.leader.LeaderDuty;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.raft.ReadQueue;
import io.kringle.replication.raft.Replica;
import io.kringle.ring.Id;
import java.util.List;
import java.util.function.Consumer;

/** Tells watchers about the changed records of a key range that this node leads. */
final class WatchLeader implements LeaderDuty {
  private final ArcLeader leader;
  private final Replica replica;
  private final ChangeHistory history;
  private final WatchHub watches;
  private final HintSource hints;

  WatchLeader(ArcLeader leader, ChangeHistory history) {
    this.leader = leader;
    this.replica = leader.replica;
    this.history = history;
    this.watches = new WatchHub(leader, history);
    this.hints = new HintSource(replica, history);
  }

  void watch(WatchMessage.WatchRequest request, Consumer<ClientMessage.Reply> done) {
    Id sender = replica.node.callers.sender();
    ReadQueue.Read poll = leader.unlessClosed(reply -> watches.handle(sender, request, reply));
    Reads rows = from -> watches.dryRun(from, request);
    if (request.exact()) {
      leader.inOrder(
          request.at(), request.text().length(), rows, () -> leader.readIndex(poll, done), done);
    } else {
      leader.inAnyOrder(request.text().length(), rows, () -> leader.readIndex(poll, done), done);
    }
  }

  void report(HintMessage.CollectArc request, Consumer<ClientMessage.Reply> done) {
    if (request.isSurvey()) {
      ArcSurvey survey = new ArcSurvey(replica, history, request);
      ReadQueue.Read read =
          leader.unlessClosed(reply -> reply.accept(survey.answer(replica.node.storage)));
      int bytes = request.prefixes().stream().mapToInt(String::length).sum();
      leader.inAnyOrder(bytes, survey::answer, () -> leader.readIndex(read, done), done);
    } else {
      leader.readIndex(
          leader.unlessClosed(reply -> hints.report(request, leader.leadership.ownStart(), reply)),
          done);
    }
  }

  @Override
  public void replied(List<DecodedRow> changed) {
    watches.applied(changed);
    hints.applied(changed);
  }

  @Override
  public void endReads() {
    watches.end();
  }
}
