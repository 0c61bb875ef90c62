package io.kringle.replication.records;

import io.kringle.Names;
import io.kringle.common.Callbacks;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.Edit;
import io.kringle.replication.ReplicationConfig;
import io.kringle.replication.UpdateAttempt;
import io.kringle.replication.Write;
import io.kringle.replication.WriteOutcome;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.DataReply;
import io.kringle.replication.requests.OperationClient;
import io.kringle.ring.Id;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Sends this node's valid writes of single records, each exactly once despite retries. */
public final class RecordWrites {
  final Session session;
  private final OperationClient client;

  public RecordWrites(OperationClient client) {
    this.client = client;
    this.session = new Session(client.node.world.random().nextLong(), client.node.callers);
  }

  /** Sends a write, and extracts a value from the reply. */
  public <T> void send(
      Write write,
      Optional<UpdateAttempt> update,
      long turn,
      Duration timeout,
      Function<DataReply.WriteReply, T> value,
      Consumer<Result<T>> done) {
    RecordMessage.WriteRequest pending = session.begin(write, update, turn);
    client.call(
        Id.ofKey(write.key()),
        pending,
        timeout,
        DataReply.WriteReply.class,
        Function.identity(),
        result -> {
          session.end(pending);
          done.accept(
              result.then(reply -> checked(write, reply.outcome()).map(ok -> value.apply(reply))));
        });
  }

  /** Sends a write of a transaction. */
  public void send(Write write, long turn, Duration timeout, Consumer<Result<WriteOutcome>> done) {
    send(write, Optional.empty(), turn, timeout, DataReply.WriteReply::outcome, done);
  }

  /** Sends writes of a transaction, with one request to each leader. Each is independent. */
  public void sendAll(
      List<Write> writes, long turn, Duration timeout, Consumer<List<Result<WriteOutcome>>> done) {
    if (writes.size() <= 1) {
      Callbacks.<Write, Result<WriteOutcome>>gather(
          writes, (write, sent) -> send(write, turn, timeout, sent), done);
      return;
    }
    List<RecordMessage.WriteRequest> requests =
        writes.stream().map(write -> session.begin(write, Optional.empty(), turn)).toList();
    new BatchOperation(
            client,
            requests,
            client.node.deadline(timeout),
            replies -> {
              requests.forEach(session::end);
              done.accept(
                  IntStream.range(0, writes.size())
                      .mapToObj(i -> replies.get(i).then(reply -> outcome(writes.get(i), reply)))
                      .toList());
            })
        .begin();
  }

  /** Sends a request of a transaction that is built around a write, and takes effect once. */
  public void sendWithin(
      Write write,
      long turn,
      Function<RecordMessage.WriteRequest, ClientMessage> request,
      Duration timeout,
      Consumer<Result<ClientMessage.Reply>> done) {
    RecordMessage.WriteRequest pending = session.begin(write, Optional.empty(), turn);
    client.execute(
        Id.ofKey(write.key()),
        request.apply(pending),
        timeout,
        result -> {
          session.end(pending);
          done.accept(result);
        });
  }

  static Result<WriteOutcome> outcome(Write write, ClientMessage.Reply reply) {
    return OperationClient.as(DataReply.WriteReply.class, DataReply.WriteReply::outcome, reply)
        .then(outcome -> checked(write, outcome));
  }

  private static Result<WriteOutcome> checked(Write write, WriteOutcome outcome) {
    if (!write.canYield(outcome)) {
      return Result.failed(
          Failure.Kind.OUTCOME_UNKNOWN, "unexpected reply from the leader: " + outcome);
    }
    if (outcome instanceof WriteOutcome.KeyUsed) {
      return Result.failed(WriteOutcome.KeyUsed.FAILURE);
    }
    if (outcome instanceof WriteOutcome.TooLarge large && !write.is(Edit.Prepare.class)) {
      return Result.failed(
          Failure.Kind.TOO_LARGE,
          "%s would have %d bytes with the data of its entity or its outbox; the maximum is %d"
              .formatted(
                  Names.abbreviate(write.key()),
                  large.bytes(),
                  ReplicationConfig.MAX_RECORD_BYTES));
    }
    return outcome instanceof WriteOutcome.Fenced fenced
        ? Result.failed(
            Failure.Kind.FENCED,
            Names.abbreviate(write.key())
                + " has seen the fencing token "
                + fenced.fence()
                + ", which is newer than "
                + write.token()
                + "; stop writing, and obtain a new fencing token")
        : Result.ok(outcome);
  }
}
