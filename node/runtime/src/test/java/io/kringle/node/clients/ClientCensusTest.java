package io.kringle.node.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.ClientList;
import io.kringle.RingClient;
import io.kringle.common.Result;
import io.kringle.common.Scheduler;
import io.kringle.common.Timer;
import io.kringle.node.clients.ClientListMessage.ListClients;
import io.kringle.replication.service.ClientProfile;
import io.kringle.replication.service.VerifiedClient;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.routing.Routing;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ClientCensusTest {
  private static final Scheduler STOPPED_CLOCK =
      new Scheduler() {
        @Override
        public long now() {
          return 0;
        }

        @Override
        public RandomGenerator random() {
          return new SplittableRandom(1);
        }

        @Override
        public Timer after(Duration delay, Runnable task) {
          return Timer.NONE;
        }
      };

  private final Map<Id, ClientTable> tables = new LinkedHashMap<>();

  private void addMember(int firstClient, int end, ClientProfile profile) {
    ClientTable table = new ClientTable(STOPPED_CLOCK);
    IntStream.range(firstClient, end)
        .forEach(i -> table.put(new VerifiedClient(Id.ofKey("c" + i), profile, Optional.empty())));
    tables.put(Id.ofKey("m" + tables.size()), table);
  }

  // Justification: the proxy stands for Routing.ask, whose last argument has this type.
  @SuppressWarnings("unchecked")
  private ClientList census() {
    Queue<Runnable> replies = new ArrayDeque<>();
    Routing routing =
        (Routing)
            Proxy.newProxyInstance(
                Routing.class.getClassLoader(),
                new Class<?>[] {Routing.class},
                (proxy, method, arguments) -> {
                  Message page =
                      tables.get((Id) arguments[0]).page(((ListClients) arguments[1]).after());
                  Consumer<Result<Message>> done = (Consumer<Result<Message>>) arguments[3];
                  replies.add(() -> done.accept(Result.ok(page)));
                  return null;
                });
    List<ClientList> results = new ArrayList<>();
    new ClientCensus(routing, false, results::add)
        .start(STOPPED_CLOCK, List.copyOf(tables.keySet()), Duration.ofSeconds(1));
    while (!replies.isEmpty()) {
      replies.remove().run();
    }
    assertThat(results).hasSize(1);
    return results.get(0);
  }

  @Test
  void thousandsOfClientsAreListedOnceAlthoughTablesOverlap() {
    addMember(0, 2_000, new ClientProfile("shop", "1.0"));
    addMember(1_500, 2_700, new ClientProfile("shop", "1.0"));

    ClientList found = census();

    assertThat(found.groups())
        .containsExactly(new ClientList.Group(Optional.empty(), "1.0", 2_700));
    assertThat(found.partial()).isFalse();
  }

  @Test
  void aFullTableMakesTheListPartial() {
    addMember(0, ClientTable.CAPACITY + 1, ClientProfile.UNKNOWN);

    ClientList found = census();

    assertThat(found.clients()).hasSize(ClientTable.CAPACITY);
    assertThat(found.partial()).isTrue();
  }

  @Test
  void anUnprintableOrLongTextIsReplaced() {
    addMember(0, 1, new ClientProfile("a\nok: 3 nodes", "1".repeat(65)));
    Id id = Id.ofKey("c0");

    assertThat(census().clients())
        .containsExactly(new RingClient(id.toString(), id.brief(), "unknown", Optional.empty()));
  }
}
