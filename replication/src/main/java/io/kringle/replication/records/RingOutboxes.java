package io.kringle.replication.records;

import io.kringle.common.Result;
import io.kringle.replication.Effect.Destination;
import io.kringle.replication.Outboxes;
import io.kringle.replication.Records;
import io.kringle.replication.records.RecordMessage.OutboxReply;
import io.kringle.replication.records.RecordMessage.ReadOutbox;
import io.kringle.replication.requests.OperationClient;
import io.kringle.ring.Id;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Gives a node access to the outboxes of records. A client has no {@code server}. */
record RingOutboxes(OperationClient client, Optional<RecordServer> server) implements Outboxes {
  @Override
  public void read(String key, Duration timeout, Consumer<Result<Content>> done) {
    client.call(
        Id.ofKey(key), new ReadOutbox(key), timeout, OutboxReply.class, OutboxReply::outbox, done);
  }

  @Override
  public void onDue(Records.AlarmListener listener) {
    server.ifPresent(here -> here.outboxListener = listener);
  }

  @Override
  public Map<Destination, Integer> waiting() {
    Map<Destination, Integer> all = new LinkedHashMap<>();
    if (server.isPresent()) {
      client
          .server()
          .groups
          .leaders()
          .forEach(leader ->
              leader
                  .duty(RecordLeader.class)
                  .outboxes
                  .forEachBacklog((to, count) -> all.merge(to, count, Integer::sum)));
    }
    return all;
  }
}
