package io.kringle.replication.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.replication.messages.MemberMessage;
import io.kringle.replication.messages.stored.CommittedTerms;
import io.kringle.replication.messages.stored.TermStart;
import io.kringle.replication.raft.Replica;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Tells a replica that its group has continued without it, with a history of the test's choice. */
public final class Removals {
  private Removals() {}

  /** Isolates a replica's node, and repeats the news from the first node until the replica ends. */
  public static void tell(Cluster cluster, Replica replica, List<TermStart> terms) {
    Cluster.Node stale = cluster.node(replica.node.self());
    MemberMessage.Removed removed =
        new MemberMessage.Removed(
            replica.arc,
            replica.generation() + 1,
            replica.term(),
            List.of(),
            Optional.empty(),
            List.of(new CommittedTerms(replica.arc, replica.commit() + 1, terms)));
    cluster.partition(List.of(stale));
    for (int i = 0; i < 15 && !replica.isRetired(); i++) {
      stale.later(Duration.ZERO, () -> stale.replication.received(cluster.node(0).peer, removed));
      cluster.run(Duration.ofSeconds(1));
    }
    assertThat(replica.isRetired()).isTrue();
    cluster.run(Duration.ofSeconds(1));
  }
}
