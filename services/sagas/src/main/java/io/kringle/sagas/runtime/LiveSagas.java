package io.kringle.sagas.runtime;

import io.kringle.Headers;
import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.KringleSaga;
import io.kringle.KringleSagas;
import io.kringle.MemberList;
import io.kringle.SagaDefinition;
import io.kringle.common.access.Grant;
import io.kringle.common.access.Role;
import io.kringle.node.spi.NodeContext;
import io.kringle.node.spi.observe.HandlerCall;
import io.kringle.sagas.SagaListing;
import io.kringle.sagas.messages.SagaLimits;
import io.kringle.sagas.protocol.Sagas;
import io.kringle.tasks.TaskPerformer;
import io.kringle.tasks.runtime.WorkerRuntime;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** Implements {@link KringleSagas}, and keeps this node's definitions across restarts. */
final class LiveSagas extends WorkerRuntime implements KringleSagas, SagaListing {
  private static final Duration LIST_TIMEOUT = Duration.ofSeconds(5);

  private final Map<String, LiveDefinition.Registered> definitions = new ConcurrentHashMap<>();

  LiveSagas(NodeContext context) {
    super(context);
  }

  @Override
  public Map<Class<?>, Object> apis() {
    return Map.of(KringleSagas.class, this, SagaListing.class, this);
  }

  @Override
  protected HandlerCall describe(TaskPerformer.Run run, Headers headers) {
    return HandlerCall.ofStep(run.queue(), run.id(), run.attempt(), headers);
  }

  @Override
  public <T> SagaDefinition<T> define(String name, Class<T> type) {
    SagaLimits.checkName("name", name);
    return new LiveDefinition<>(
        name,
        context.payloadTypes().of(type),
        context.payloadTypes(),
        this,
        context.calls(),
        definitions);
  }

  @Override
  public <T> KringleSaga<T> saga(String name, Class<T> type) {
    Objects.requireNonNull(name, "the name is null");
    return new LiveSaga<>(
        context.calls(),
        name,
        context.payloadTypes().of(type),
        () -> Optional.ofNullable(definitions.get(name)));
  }

  @Override
  public KringleFuture<List<String>> names() {
    return names(Grant.ALL);
  }

  @Override
  public KringleFuture<List<String>> names(List<String> prefixes) {
    return context.listResources(Role.READ, prefixes, LIST_TIMEOUT).thenApply(LiveSagas::names);
  }

  private static List<String> names(MemberList ring) {
    // First, so that the error of an incomplete listing names the sagas.
    List<String> names = ring.resources(Sagas.RESOURCE);
    List<String> unreadable = ring.resources(Sagas.UNREADABLE);
    if (!unreadable.isEmpty()) {
      throw new KringleException(
          KringleException.Kind.UNAVAILABLE,
          "the sagas cannot be listed, because their collection "
              + unreadable.get(0)
              + " is suspended and its name is unreadable; see 'kringle status'");
    }
    return names;
  }
}
