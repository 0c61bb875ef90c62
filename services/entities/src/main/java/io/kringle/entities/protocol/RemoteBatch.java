package io.kringle.entities.protocol;

import io.kringle.EntityType;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.common.access.Grant;
import io.kringle.entities.messages.EntityId;
import io.kringle.entities.messages.EntityMessage.Handled;
import io.kringle.entities.messages.EntityMetadata;
import io.kringle.entities.messages.HostingMessage.Effect;
import io.kringle.entities.messages.HostingMessage.Evaluate;
import io.kringle.entities.messages.HostingMessage.Evaluated;
import io.kringle.entities.messages.HostingMessage.Evaluation;
import io.kringle.entities.messages.HostingMessage.NoEffect;
import io.kringle.entities.messages.HostingMessage.Send;
import io.kringle.entities.protocol.HostedType.Transition;
import io.kringle.node.spi.hosts.Hosts;
import io.kringle.ring.Message;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Runs an {@link EntityBatch} whose handler is on another node, in two passes. The first only
 * collects the commands that need the handler. The host evaluates them, and the second pass applies
 * its effects, for as long as it meets the same commands and states.
 *
 * <p>Invariant: an effect is applied only to the state from which the host has computed it, and
 * only if the host's token permits its messages.
 */
final class RemoteBatch {
  /** Outlasts the host's own time limit, so that a slow command fails alone. */
  private static final Duration TIMEOUT = EntityType.MAX_HANDLER_TIME.plusSeconds(5);

  /** With a state and the command that exceeds this, a request still fits a message. */
  private static final int MAX_COMMAND_BYTES = 384 * 1024;

  private static final Handled PLACEHOLDER = new Handled(Optional.of(Bytes.EMPTY), "");

  private final HostContext node;
  private final EntityId entity;
  private final Optional<Bytes> before;
  private final Function<Evaluator, EntityBatch.Output> batch;
  private final long begunNanos;
  private final List<Bytes> commands = new ArrayList<>();

  /** The result of a batch, and the media type that its host gives the states. */
  record Completed(EntityBatch.Output output, Optional<String> contentType) {}

  RemoteBatch(
      HostContext node,
      EntityId entity,
      Optional<Bytes> before,
      Function<Evaluator, EntityBatch.Output> batch) {
    this.node = node;
    this.entity = entity;
    this.before = before;
    this.batch = batch;
    begunNanos = node.world().now();
  }

  /** Makes the first pass, and returns its result if it has needed no handler. */
  Optional<EntityBatch.Output> collect() {
    EntityBatch.Output output = batch.apply(new Collecting());
    return commands.isEmpty() ? Optional.of(output) : Optional.empty();
  }

  /** Returns the result of the work before the first command that needs the handler. */
  EntityBatch.Output withoutHost() {
    return batch.apply(new Replaying(List.of(), Grant.NOTHING, false));
  }

  /**
   * {@code done} runs once, in a later step. After {@code UNAVAILABLE}, a retry may succeed. {@code
   * OUTCOME_UNKNOWN} means that the host was lost.
   */
  void evaluate(Hosts.Host host, Consumer<Result<Completed>> done) {
    host.ask(
        new Evaluate(entity, before, commands),
        TIMEOUT,
        result ->
            done.accept(
                result.hasFailed(Failure.Kind.NO_SERVICE)
                    ? Result.failed(Failure.Kind.UNAVAILABLE, "its host is stopping")
                    : result.then(response -> replay(host, response))),
        reason -> done.accept(Result.failed(Failure.Kind.OUTCOME_UNKNOWN, reason)));
  }

  private Result<Completed> replay(Hosts.Host host, Message response) {
    if (!(response instanceof Evaluated evaluated)
        || evaluated.results().isEmpty()
        || evaluated.results().size() > commands.size()) {
      return Result.failed(
          Failure.Kind.REFUSED, "host " + host.peer() + " sent an invalid response");
    }
    EntityBatch.Output output =
        batch.apply(new Replaying(evaluated.results(), host.grant(), host.peer().isClient()));
    return Result.ok(new Completed(output, evaluated.contentType()));
  }

  /** Both passes decide by the same time, so that waiting for the host wastes none of its work. */
  private abstract class Pass implements Evaluator {
    @Override
    public long nanos() {
      return node.world().now();
    }

    @Override
    public long decisionNanos() {
      return begunNanos;
    }
  }

  private final class Collecting extends Pass {
    private int bytes;

    @Override
    public boolean isReady(Optional<Bytes> state, Bytes command) {
      return bytes < MAX_COMMAND_BYTES;
    }

    @Override
    public Result<Transition> handle(Optional<Bytes> state, Bytes command) {
      commands.add(command);
      bytes += EntityMetadata.ELEMENT_BYTES + command.size();
      return Result.ok(Transition.withoutEffect(state, PLACEHOLDER));
    }
  }

  private final class Replaying extends Pass {
    private final List<Evaluation> results;
    private final Grant grant;

    /** Only a member is believed when it names the token for which it acts. */
    private final boolean isOfClient;

    private int next;

    /** The state to which the host has applied the next command. */
    private Optional<Bytes> assumed = before;

    Replaying(List<Evaluation> results, Grant grant, boolean isOfClient) {
      this.isOfClient = isOfClient;
      this.results = results;
      this.grant = grant;
    }

    @Override
    public boolean isReady(Optional<Bytes> state, Bytes command) {
      return next < results.size() && commands.get(next).equals(command) && assumed.equals(state);
    }

    @Override
    public Result<Transition> handle(Optional<Bytes> state, Bytes command) {
      Evaluation result = results.get(next++);
      if (result instanceof NoEffect none) {
        return Result.failed(none.failure().kind(), none.failure().reason());
      }
      Effect effect = (Effect) result;
      Handled response = effect.response();
      if (!response.isValid()) {
        return Result.failed(Failure.Kind.REFUSED, "its host has reported an invalid error code");
      } else if (response.isError()) {
        return Result.ok(Transition.withoutEffect(state, response));
      }
      assumed = effect.newState().or(() -> effect.isDeleted() ? Optional.empty() : state);
      for (Send send : effect.messages()) {
        Optional<String> denial = send.to().denial(grant);
        if (denial.isPresent()) {
          return Result.failed(
              Failure.Kind.PERMISSION_DENIED,
              "the entity's host may not send to " + send.to() + ": " + denial.get());
        }
      }
      return Result.ok(
          new Transition(
              assumed,
              effect.isDeleted(),
              response,
              effect.messages(),
              effect.timers(),
              effect.headers(),
              isOfClient ? Transition.payerOf(grant.label()) : effect.payer()));
    }
  }
}
