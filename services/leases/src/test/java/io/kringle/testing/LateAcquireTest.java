package io.kringle.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.Lease;
import io.kringle.common.Result;
import io.kringle.leases.messages.LeaseMessage.Acquire;
import io.kringle.leases.messages.LeaseMessage.Queued;
import io.kringle.leases.messages.LeaseMessage.Taken;
import io.kringle.leases.messages.LeaseMessage.Withdraw;
import io.kringle.leases.protocol.LeaseShards;
import io.kringle.node.NodeStack;
import io.kringle.replication.CommandId;
import io.kringle.replication.ItemCollections.RequestOptions;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Sends a finished request for a lease to the next leader. It needs the stacks of the nodes. */
final class LateAcquireTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final Duration TTL = Duration.ofHours(1);
  private static final String NAME = "a";
  private static final long ID = 7;
  private static final Id SHARD = LeaseShards.ALL.collectionOf(NAME);

  private final SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(3).start();
  private int sender;

  @BeforeEach
  void chooseSender() {
    ring.run(LIMIT);
    sender = (leader() + 1) % ring.size();
  }

  @AfterEach
  void checkInvariants() {
    ring.close();
  }

  @Test
  void aCopyAfterTheReleaseTakesNoLease() {
    assertThat(acquire()).isInstanceOf(Queued.class);
    send(2, new Withdraw(Optional.empty(), List.of(ID), false));

    assertNextLeaderIgnoresAcquire();
  }

  @Test
  void aCopyAfterARefusalTakesNoLease() {
    Lease holder = ring.get(ring.node(sender).leases().acquire(NAME, TTL, LIMIT), LIMIT);
    assertThat(acquire()).isInstanceOf(Taken.class);
    ring.get(holder.release(), LIMIT);

    assertNextLeaderIgnoresAcquire();
  }

  @Test
  @Tag("integration")
  void aRequestThatItsWithdrawalHasOvertakenTakesNoLease() {
    send(2, new Withdraw(Optional.empty(), List.of(ID), true));

    assertNextLeaderIgnoresAcquire();
  }

  private void assertNextLeaderIgnoresAcquire() {
    ring.crash(leader());
    acquire();

    assertThat(ring.get(ring.node(sender).leases().status(NAME), LIMIT)).isEmpty();
  }

  private Object acquire() {
    return send(
        1,
        new Acquire(
            ID,
            1,
            NAME,
            false,
            TTL.toMillis(),
            false,
            "holder",
            stack(sender).ring().self(),
            Optional.empty(),
            Optional.empty()));
  }

  /** Sends the first command of a session, and returns the response or the failure. */
  private Object send(long session, Message request) {
    List<Result<Message>> results = new ArrayList<>();
    CommandId id = new CommandId(session, 1);
    ring.member(sender)
        .instance()
        .inStep(stack ->
            stack(sender)
                .services()
                .collections()
                .request(SHARD, request, RequestOptions.command(id, LIMIT), results::add));
    ring.await(() -> !results.isEmpty(), LIMIT);
    return results.get(0).<Object>fold(response -> response, failure -> failure);
  }

  private int leader() {
    return IntStream.range(0, ring.size())
        .filter(node -> stack(node).services().collections().term(SHARD).isPresent())
        .findFirst()
        .orElseThrow();
  }

  private NodeStack stack(int node) {
    return ring.member(node).instance().stack();
  }
}
