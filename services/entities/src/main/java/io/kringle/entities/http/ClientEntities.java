package io.kringle.entities.http;

import static io.kringle.http.route.ProblemException.validated;

import io.kringle.DurableEntity;
import io.kringle.EntityEffect;
import io.kringle.EntityType;
import io.kringle.Registration;
import io.kringle.UnfinishedException;
import io.kringle.common.access.GatewayCallers;
import io.kringle.http.model.JsonBytes;
import io.kringle.http.route.Request;
import io.kringle.http.server.Response;
import io.kringle.http.stream.QueuedEvent;
import io.kringle.http.work.HostedNameShares;
import io.kringle.http.work.WorkDispatcher;
import io.kringle.http.work.WorkStreams;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Tracks the types of durable entities whose handlers are HTTP clients of this node. Several
 * clients may host the same type. Thread-safe.
 */
final class ClientEntities {
  /** Only a backstop: the handler's time limit ends a command first. */
  private static final Duration TIMEOUT = EntityType.MAX_HANDLER_TIME.multipliedBy(2);

  /**
   * A command that finds no free client returns to its sender, who repeats it unless it has left.
   */
  private static final Duration START_TIMEOUT = Duration.ofSeconds(1);

  /** By type. Guarded by this. */
  private final Map<String, Hosted> hosted = new HashMap<>();

  private record Hosted(WorkDispatcher dispatcher, Registration registration) {}

  private ClientEntities() {}

  static CompletionStage<Response> open(Request request, String name) {
    EntityType<byte[], byte[]> type =
        validated(() -> EntityType.of(name, byte[].class, byte[].class));
    ClientEntities all =
        request.context().frontend().shared(ClientEntities.class, ClientEntities::new);
    return WorkStreams.open(
        request,
        (join, concurrency) -> {
          WorkDispatcher.Worker worker = all.add(request, type, join);
          // The tasks and messages of the effects count for the program's token.
          var _ = request.charging(GatewayCallers.hosting(name), worker::ended);
          return new WorkStreams.Session(
              name,
              false,
              worker,
              request.context().settings().maxValueBytes(),
              () -> all.remove(name, worker),
              effect -> JsonEffects.check(request.caller(), effect));
        });
  }

  private synchronized WorkDispatcher.Worker add(
      Request request,
      EntityType<byte[], byte[]> type,
      Function<WorkDispatcher, WorkDispatcher.Worker> join) {
    Hosted existing = hosted.get(type.name());
    if (existing != null) {
      return join.apply(existing.dispatcher());
    }
    WorkDispatcher dispatcher = new WorkDispatcher();
    WorkDispatcher.Worker worker = join.apply(dispatcher);
    DurableEntity<byte[], byte[], byte[]> definition =
        DurableEntity.of(
            type,
            byte[].class,
            new byte[0],
            (state, command, none) -> handle(dispatcher, state, command, none));
    hosted.put(
        type.name(),
        new Hosted(
            dispatcher,
            HostedNameShares.register(
                request, () -> request.node().entities().register(definition))));
    return worker;
  }

  private synchronized void remove(String name, WorkDispatcher.Worker worker) {
    Hosted type = hosted.get(name);
    if (type != null && type.dispatcher().retire(worker)) {
      hosted.remove(name);
      type.registration().close();
    }
  }

  /** Waits on the handler's thread. If the client is lost, the command is evaluated again. */
  private static EntityEffect<byte[], byte[], byte[]> handle(
      WorkDispatcher dispatcher,
      byte[] state,
      byte[] command,
      EntityEffect<byte[], byte[], byte[]> none) {
    Supplier<EntityJson.EntityCommand> json =
        () ->
            new EntityJson.EntityCommand(
                none.key(),
                state.length == 0 ? Optional.empty() : Optional.of(JsonBytes.of(state)),
                JsonBytes.of(command),
                none.headers());
    WorkDispatcher.Result result =
        dispatcher.submit(
            number -> QueuedEvent.lazy(number, "command", json, command), START_TIMEOUT, TIMEOUT);
    try {
      return JsonEffects.read(result.get(), none);
    } catch (ExecutionException failed) {
      throw failed.getCause() instanceof RuntimeException cause
          ? cause
          : new IllegalStateException(failed);
    } catch (InterruptedException interrupted) {
      result.cancel(false);
      Thread.currentThread().interrupt();
      throw UnfinishedException.lost("the wait for the host was interrupted");
    }
  }
}
