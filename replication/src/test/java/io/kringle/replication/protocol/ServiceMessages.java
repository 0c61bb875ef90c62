package io.kringle.replication.protocol;

import io.kringle.common.Bytes;
import io.kringle.replication.service.LeaderRequest;
import io.kringle.ring.Message;
import io.kringle.ring.Schema;

/** The messages of the replicated services in these tests. */
public final class ServiceMessages {
  private ServiceMessages() {}

  /** A response, and a stored item. */
  public record Sum(long value) implements Message {}

  /** A command. */
  public record Add(long amount) implements LeaderRequest<Sum> {}

  /** A command with a large response. */
  public record Echo(Bytes payload) implements LeaderRequest<Echo> {}

  /** A query. */
  public record Get() implements LeaderRequest<Sum> {}

  /** A query with a large response. */
  public record Fetch(int bytes) implements LeaderRequest<Echo> {}

  /** A long poll. */
  public record Await(long minimum) implements LeaderRequest<Sum> {}

  public static void register(Schema schema) {
    schema.add(1_010, Sum.class).add(1_011, Add.class).add(1_012, Echo.class);
    schema.add(1_013, Get.class).add(1_014, Await.class).add(1_015, Fetch.class);
  }
}
