package io.kringle.replication.arcs.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.replication.arcs.RaftGroup;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.protocol.Cluster;
import io.kringle.replication.raft.ReadQueue;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

final class ArcLeaderTest {
  static Stream<Method> reads() {
    List<Class<?>> parameters = List.of(ReadQueue.Read.class, Consumer.class);
    return Stream.of(ArcLeader.class.getMethods())
        .filter(method -> List.of(method.getParameterTypes()).equals(parameters));
  }

  /** A duty may still hold its leader when a response from another node arrives. */
  @ParameterizedTest
  @MethodSource("reads")
  void aReadAfterTheEndOfTheTermIsRedirected(Method method) throws ReflectiveOperationException {
    Cluster cluster = new Cluster(1);
    cluster.grow(3);
    assertThat(cluster.settles(Duration.ofSeconds(60))).as(cluster::describe).isTrue();
    RaftGroup group = cluster.leaders().get(0);
    ArcLeader leader = group.leader().orElseThrow();
    group.follow(group.replica.term(), Optional.empty());

    List<ClientMessage.Reply> replies = new ArrayList<>();
    ReadQueue.Read read = reply -> reply.accept(new ClientMessage.Busy());
    Consumer<ClientMessage.Reply> done = replies::add;
    method.invoke(leader, read, done);
    cluster.run(Duration.ofSeconds(5));

    assertThat(replies).containsExactly(ClientMessage.NotLeader.UNKNOWN);
  }
}
