package io.kringle.replication.ledgers;

import io.kringle.common.Result;
import io.kringle.replication.requests.LeaderCache;
import io.kringle.replication.requests.OperationClient;
import io.kringle.ring.Arc;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Combines appends to different append-only logs (ledgers) of one key range into one request. Each
 * append gets its own reply, and is retried alone. A request never spans arcs, so an arc without a
 * majority delays no other arc of the same leader.
 *
 * <p>Invariant: appends wait only during {@link #bundle}, so none waits for a later step.
 */
public final class AppendBundler {
  /**
   * Limits a request with several appends. Larger ones would save little. Since they are answered
   * together, they would also keep all ledgers of a leader in step, so that the link to the leader
   * and those to its followers take turns instead of working at once.
   */
  private static final int MAX_BYTES = 8 * 1024;

  /** The approximate size of an item without its payload, and of an append without its items. */
  private static final int OVERHEAD = 48;

  private final OperationClient client;
  private final Map<Destination, List<Attempt>> waiting = new LinkedHashMap<>();

  private boolean isBundling;

  private record Destination(Peer leader, Optional<Arc> arc) {}

  private record Attempt(LedgerMessage.Add add, long deadline, Consumer<Result<Message>> done) {}

  AppendBundler(OperationClient client) {
    this.client = client;
  }

  /** Runs a task, and then sends the appends that it has started. */
  void bundle(Runnable task) {
    boolean wasBundling = isBundling;
    isBundling = true;
    task.run();
    isBundling = wasBundling;
    if (!isBundling) {
      Map<Destination, List<Attempt>> due = new LinkedHashMap<>(waiting);
      waiting.clear();
      due.forEach((to, attempts) -> split(to.leader(), attempts));
    }
  }

  /** Sends one attempt of an append to another node. */
  void send(Peer leader, LedgerMessage.Add add, long deadline, Consumer<Result<Message>> done) {
    if (isBundling) {
      Optional<Arc> arc = client.known(add.ledger()).map(LeaderCache.Known::arc);
      waiting
          .computeIfAbsent(new Destination(leader, arc), none -> new ArrayList<>())
          .add(new Attempt(add, deadline, done));
    } else {
      client.send(leader, add, deadline, done);
    }
  }

  private void split(Peer leader, List<Attempt> attempts) {
    int begin = 0;
    long bytes = 0;
    for (int i = 0; i < attempts.size(); i++) {
      LedgerMessage.Add add = attempts.get(i).add();
      long size = add.bytes() + 3L * add.token().length() + OVERHEAD * (1L + add.ops().size());
      if (i > begin && bytes + size > MAX_BYTES) {
        sendAll(leader, attempts.subList(begin, i));
        begin = i;
        bytes = 0;
      }
      bytes += size;
    }
    sendAll(leader, attempts.subList(begin, attempts.size()));
  }

  private void sendAll(Peer leader, List<Attempt> attempts) {
    if (attempts.size() == 1) {
      sendAlone(leader, attempts.get(0));
      return;
    }
    List<LedgerMessage.Add> adds = new ArrayList<>(attempts.size());
    long latest = attempts.get(0).deadline();
    for (Attempt attempt : attempts) {
      adds.add(attempt.add());
      latest = attempt.deadline() - latest > 0 ? attempt.deadline() : latest;
    }
    client.send(
        leader,
        new LedgerMessage.AddAll(adds),
        latest,
        result -> bundle(() -> onReply(leader, attempts, result)));
  }

  /** An append that is past its deadline has already failed. */
  private void sendAlone(Peer leader, Attempt attempt) {
    if (attempt.deadline() - client.node.world.now() > 0) {
      client.send(leader, attempt.add(), attempt.deadline(), attempt.done());
    }
  }

  private void onReply(Peer leader, List<Attempt> attempts, Result<Message> result) {
    if (result instanceof Result.Ok<Message> ok
        && ok.value() instanceof LedgerMessage.AddAllReply all
        && all.each().size() == attempts.size()) {
      for (int i = 0; i < attempts.size(); i++) {
        attempts.get(i).done().accept(Result.ok(all.get(i)));
      }
    } else if (result.denial().isPresent()) {
      // One denied ledger must not fail the appends to the others.
      attempts.forEach(attempt -> sendAlone(leader, attempt));
    } else {
      attempts.forEach(attempt -> attempt.done().accept(result));
    }
  }
}
