package io.kringle.replication.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.replication.messages.ClientMessage;
import io.kringle.ring.Codec;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The operations of one node look for the next leader of an arc together. */
final class SharedLookupTest {
  private static final String KEY = "k";
  private static final int READS = 500;

  private final Cluster cluster = new Cluster(3);
  private final Codec codec = Cluster.codec();
  private int lookups;

  @Test
  void manyReadsNeedFewLookupsAfterTheLossOfTheirLeader() {
    cluster.grow(6);
    assertThat(cluster.settles(Duration.ofMinutes(2))).isTrue();
    Cluster.Node caller =
        cluster.live().stream().filter(node -> !stores(node)).findFirst().orElseThrow();
    assertThat(caller.put(KEY, "value").isOk()).isTrue();
    cluster.live().stream()
        .filter(node -> node.replication.ledgers().leads(Id.ofKey(KEY)))
        .findFirst()
        .orElseThrow()
        .kill();
    cluster.tap = this::count;

    List<? extends Cluster.Answer<?>> reads =
        IntStream.range(0, READS).mapToObj(any -> caller.read(KEY, Cluster.TIMEOUT)).toList();
    cluster.run(Cluster.TIMEOUT);

    assertThat(reads).allMatch(read -> read.get().isOk());
    assertThat(lookups).isBetween(1, READS / 5);
  }

  private static boolean stores(Cluster.Node node) {
    return node.groups().stream().anyMatch(group -> group.replica.range().contains(Id.ofKey(KEY)));
  }

  private void count(Message message) {
    if (message instanceof FakeRouting.Request request
        && codec.decode(request.body().array()) instanceof ClientMessage.Locate) {
      lookups++;
    }
  }
}
