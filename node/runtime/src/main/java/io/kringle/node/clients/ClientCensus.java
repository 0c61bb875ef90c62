package io.kringle.node.clients;

import io.kringle.ClientList;
import io.kringle.KringleMembers;
import io.kringle.RingClient;
import io.kringle.common.Result;
import io.kringle.common.Scheduler;
import io.kringle.common.Timer;
import io.kringle.common.Window;
import io.kringle.node.clients.ClientListMessage.ClientPage;
import io.kringle.node.clients.ClientListMessage.ListClients;
import io.kringle.replication.service.VerifiedClient;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.routing.AskOptions;
import io.kringle.routing.Routing;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Lists the client nodes of a ring, by collecting the {@link ClientTable} of each member. A client
 * that has moved may be in two tables, so the entries are merged by id. Used once, in steps of the
 * node.
 */
final class ClientCensus {
  private static final AskOptions TIMEOUT = AskOptions.within(Duration.ofSeconds(2));

  /** Keeps the pages in flight well below the size of a send queue. */
  private static final int CONCURRENCY = 8;

  private final Routing routing;
  private final Consumer<ClientList> done;
  private final Window queries = new Window(CONCURRENCY);
  private final Map<Id, RingClient> found = new LinkedHashMap<>();
  private Timer deadline = Timer.NONE;

  private boolean isPartial;

  /** Creates a census; {@code isPartial} says whether members are known to be missing. */
  ClientCensus(Routing routing, boolean isPartial, Consumer<ClientList> done) {
    this.routing = routing;
    this.isPartial = isPartial;
    this.done = done;
  }

  void start(Scheduler timers, List<Id> members, Duration timeout) {
    deadline = timers.after(timeout, () -> finish(true));
    members.forEach(member -> ask(member, Optional.empty()));
    finishIfIdle();
  }

  private void ask(Id member, Optional<Id> after) {
    queries.submit(release ->
        routing.ask(
            member,
            new ListClients(after),
            TIMEOUT,
            reply -> {
              answered(member, reply);
              release.run();
              finishIfIdle();
            }));
  }

  private void finishIfIdle() {
    if (queries.isIdle()) {
      finish(isPartial);
    }
  }

  private void answered(Id member, Result<Message> reply) {
    if (reply instanceof Result.Ok<Message> ok && ok.value() instanceof ClientPage page) {
      isPartial |= page.isPartial();
      page.clients().forEach(this::add);
      if (page.clients().size() == ClientListMessage.MAX_ITEMS) {
        Id last = page.clients().get(ClientListMessage.MAX_ITEMS - 1).id();
        ask(member, Optional.of(last));
      }
    } else {
      isPartial = true;
    }
  }

  private void add(VerifiedClient client) {
    if (found.size() < KringleMembers.MAX_CLIENTS) {
      found.putIfAbsent(client.id(), client.toApi());
    } else {
      finish(true);
    }
  }

  private void finish(boolean partial) {
    if (queries.close()) {
      deadline.cancel();
      done.accept(new ClientList(List.copyOf(found.values()), partial));
    }
  }
}
