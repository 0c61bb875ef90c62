package io.kringle.beside;

import akka.actor.AbstractActor;
import akka.actor.ActorRef;
import akka.actor.ActorSystem;
import akka.actor.Props;
import akka.pattern.Patterns;
import akka.routing.RoundRobinPool;
import com.typesafe.config.ConfigFactory;
import java.util.OptionalInt;
import java.util.concurrent.CompletionStage;

/**
 * A pool of Akka actors with plain mailboxes, which the overload benchmark compares with Kringle.
 * With a bound, a full mailbox silently drops requests.
 */
final class AkkaMailbox implements BusyService {
  private static final String QUIET = "akka { loglevel = OFF, stdout-loglevel = OFF }\n";
  private static final String UNBOUNDED =
      "busy.mailbox-type = akka.dispatch.SingleConsumerOnlyUnboundedMailbox";
  private static final String BOUNDED =
      "busy { mailbox-type = akka.dispatch.NonBlockingBoundedMailbox, mailbox-capacity = %d }";

  private final ActorSystem system;
  private final ActorRef pool;

  private static final class Worker extends AbstractActor {
    @Override
    public Receive createReceive() {
      return receiveBuilder().matchAny(this::handle).build();
    }

    private void handle(Object request) {
      BusyService.work();
      getSender().tell(request, getSelf());
    }
  }

  AkkaMailbox(OptionalInt maxWaiting) {
    String mailbox =
        maxWaiting.isPresent()
            ? BOUNDED.formatted(Math.max(1, maxWaiting.getAsInt() / CONCURRENCY))
            : UNBOUNDED;
    system = ActorSystem.create("busy", ConfigFactory.parseString(QUIET + mailbox));
    Props worker = Props.create(Worker.class, Worker::new).withMailbox("busy");
    pool = system.actorOf(new RoundRobinPool(CONCURRENCY).props(worker));
  }

  @Override
  public CompletionStage<?> call() {
    return Patterns.ask(pool, "request", TIMEOUT);
  }

  @Override
  public void close() {
    system.terminate();
    system.getWhenTerminated().toCompletableFuture().join();
  }
}
