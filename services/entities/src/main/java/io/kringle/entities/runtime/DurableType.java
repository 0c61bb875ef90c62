package io.kringle.entities.runtime;

import io.kringle.DurableEntity;
import io.kringle.EntityEffect;
import io.kringle.Headers;
import io.kringle.UnfinishedException;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.common.access.GatewayCallers;
import io.kringle.entities.messages.EntityId;
import io.kringle.entities.messages.EntityMessage.Failed;
import io.kringle.entities.messages.EntityMessage.Handled;
import io.kringle.entities.messages.EntityMessage.Outcome;
import io.kringle.entities.messages.HostingMessage.EffectHeaders;
import io.kringle.entities.messages.HostingMessage.Send;
import io.kringle.entities.messages.HostingMessage.TimerChange;
import io.kringle.entities.messages.Receiver;
import io.kringle.entities.protocol.CallWatch;
import io.kringle.entities.protocol.HostedType;
import io.kringle.entities.protocol.HostedType.Transition;
import io.kringle.node.spi.Envelope;
import io.kringle.node.spi.Handlers;
import io.kringle.node.spi.NodeContext;
import io.kringle.node.spi.json.MalformedEntityException;
import io.kringle.node.spi.json.PayloadType;
import io.kringle.node.spi.json.PayloadTypes;
import io.kringle.node.spi.observe.ApiOperation;
import io.kringle.node.spi.observe.HandlerCall;
import io.kringle.node.spi.observe.Tracing;
import io.kringle.replication.TaskTerms;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Calls the function of a {@link DurableEntity} with serialized values. Thread-safe. */
final class DurableType<S, C, R> implements HostedType.Durable {

  private final DurableEntity.Handler<S, C, R> handler;
  private final PayloadTypes types;
  private final PayloadType<S> states;
  private final PayloadType<C> commands;
  private final PayloadType<R> replies;
  private final Map<Class<?>, PayloadType<?>> messageTypes = new ConcurrentHashMap<>();
  private final Bytes initialState;
  private final Executor executor;
  private final LongSupplier clock;
  private final BiConsumer<String, Throwable> log;
  private final Handlers handlers;
  private final Supplier<String> payer;
  private final Tracing tracing;
  private final String name;

  DurableType(
      DurableEntity<S, C, R> definition,
      NodeContext node,
      Executor executor,
      BiConsumer<String, Throwable> log) {
    tracing = node.calls().tracing();
    name = definition.type().name();
    this.handler = definition.handler();
    this.types = node.payloadTypes();
    this.executor = executor;
    handlers = node.handlers();
    payer = () -> node.node().feature(GatewayCallers.class).tokenOf(GatewayCallers.hosting(name));
    this.clock = node.calls()::nanos;
    this.log = log;
    states = types.of(definition.stateClass());
    commands = types.of(definition.type().commands());
    replies = types.of(definition.type().replies());
    replies.checkClass();
    initialState =
        EntityPayloads.readable(
            "the initial state", states, states.write(definition.initialState()));
  }

  @Override
  public CallWatch watch() {
    return new ThreadWatch(clock, thrown -> log.accept("", thrown));
  }

  @Override
  public void execute(Runnable task) {
    executor.execute(task);
  }

  @Override
  public Optional<String> contentType() {
    return states.contentType();
  }

  // Justification for catching everything: a command must fail alone, and not its whole batch.
  @SuppressWarnings("IllegalCatch")
  @Override
  public Result<Transition> handle(String key, Optional<Bytes> stored, Bytes command) {
    Envelope opened = Envelope.open(command);
    HandlerCall call =
        HandlerCall.ofRequest(ApiOperation.call("entity", name, key), "", opened.headers());
    try {
      return tracing.call(call, () -> decodeAndHandle(key, stored, opened));
    } catch (UnfinishedException gone) {
      throw gone;
    } catch (Throwable thrown) {
      if (handlers.isInterrupted()) {
        throw UnfinishedException.notStarted("its host has stopped");
      }
      Outcome outcome =
          EntityPayloads.outcome(thrown, types, bug -> log.accept(call.describe(), bug));
      return outcome instanceof Failed bug
          ? Result.failed(bug.kind(), bug.reason())
          : Result.ok(Transition.withoutEffect(stored, (Handled) outcome));
    }
  }

  /** Each command gets a new copy of the state, so a function that mutates it does no harm. */
  private Result<Transition> decodeAndHandle(String key, Optional<Bytes> stored, Envelope opened) {
    C command;
    S state;
    try {
      command = commands.read(opened.payload().clone());
    } catch (MalformedEntityException mismatch) {
      return Result.failed(EntityPayloads.invalidCommand(mismatch));
    }
    try {
      state = states.read(stored.orElse(initialState).array().clone());
    } catch (MalformedEntityException mismatch) {
      return Result.failed(
          Failure.Kind.REFUSED,
          "the state of the entity cannot be read; change its class, or repair its record in the"
              + " store: "
              + mismatch.getMessage());
    }
    EntityEffect<S, C, R> none = EntityEffect.<S, C, R>none(key).withHeaders(opened.headers());
    EntityEffect<S, C, R> effect =
        Objects.requireNonNull(handler.handle(state, command, none), "it returned null");
    Optional<Bytes> next =
        effect
            .newState()
            .map(value ->
                EntityPayloads.readable(
                    "the state",
                    states,
                    write(value, effect.isReplaced() ? Optional.empty() : stored)))
            .or(() -> effect.isDeleted() ? Optional.empty() : stored);
    List<Send> messages = new ArrayList<>(effect.messages().size());
    effect.messages().forEach(message -> messages.add(encode(message)));
    effect.tasks().forEach(task -> messages.add(encode(new Receiver.ToQueue(task.name()), task)));
    effect
        .publications()
        .forEach(news -> messages.add(encode(new Receiver.ToTopic(news.name()), news)));
    List<TimerChange> timers = new ArrayList<>(effect.timers().size());
    effect.timers().forEach(timer -> timers.add(encode(timer)));
    Optional<Bytes> reply =
        effect.response().map(value -> EntityPayloads.limited("the reply", replies.write(value)));
    return Result.ok(
        new Transition(
            next,
            effect.isDeleted(),
            new Handled(reply, ""),
            messages,
            timers,
            headers(effect),
            Transition.payerOf(payer.get())));
  }

  private byte[] write(S state, Optional<Bytes> previous) {
    return previous
        .map(stored -> states.rewrite(stored.array(), state))
        .orElseGet(() -> states.write(state));
  }

  /** The messages share one span, and so do the timers, so a trace adds nothing to each item. */
  private EffectHeaders headers(EntityEffect<S, C, R> effect) {
    if (effect.headers().isEmpty() && !tracing.isEnabled()) {
      return EffectHeaders.NONE;
    }
    List<String> destinations =
        Stream.concat(
                effect.messages().stream().map(message -> message.type().name()),
                Stream.concat(effect.tasks().stream(), effect.publications().stream())
                    .map(EntityEffect.Output::name))
            .distinct()
            .limit(2)
            .toList();
    Headers messages =
        destinations.isEmpty()
            ? Headers.NONE
            : tracing.create(
                destinations.size() == 1 ? destinations.get(0) : name, effect.headers());
    Headers timers =
        effect.timers().stream().anyMatch(timer -> timer.command().isPresent())
            ? tracing.create(name, effect.headers()).inNewTrace()
            : Headers.NONE;
    return new EffectHeaders(
        Envelope.seal(messages, Bytes.EMPTY), Envelope.seal(timers, Bytes.EMPTY));
  }

  private <T> Send encode(EntityEffect.Message<T> message) {
    EntityId to = new EntityId(message.type().name(), message.key());
    return encode(to, message.type().commands(), message.command());
  }

  private <T> Send encode(Receiver to, EntityEffect.Output<T> output) {
    Send plain = encode(to, output.type(), output.value());
    Headers own = output.options().headers();
    return new Send(
        to,
        own.isEmpty()
            ? plain.command()
            : Envelope.seal(
                tracing.create(output.name(), own),
                Bytes.of(Envelope.open(plain.command()).payload())),
        TaskTerms.of(output.options()));
  }

  @SuppressWarnings("unchecked") // Justification: the map has each class with its own type.
  private <T> Send encode(Receiver to, Class<T> declared, T value) {
    PayloadType<T> type = (PayloadType<T>) messageTypes.computeIfAbsent(declared, types::of);
    return new Send(
        to,
        Envelope.seal(Headers.NONE, EntityPayloads.readable("a message", type, type.write(value))));
  }

  /** Rounds the delay up, and covers the fraction that the entity's clock omits. */
  private TimerChange encode(EntityEffect.Timer<C> timer) {
    Duration delay = timer.delay();
    return new TimerChange(
        timer.name(),
        delay.isNegative() || delay.isZero() ? 0 : delay.toMillis() + 2,
        timer
            .command()
            .map(value ->
                EntityPayloads.readable("a timer's command", commands, commands.write(value)))
            .map(command -> Envelope.seal(Headers.NONE, command)));
  }
}
