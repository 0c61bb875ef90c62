package io.kringle.node;

import io.kringle.KringleFuture;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.node.NodeMessage.MoveQuery;
import io.kringle.node.NodeMessage.MoveReply;
import io.kringle.node.NodeMessage.MoveRequest;
import io.kringle.node.config.NodeConfig;
import io.kringle.node.spi.Arguments;
import io.kringle.node.spi.CallQueue;
import io.kringle.node.spi.FeatureRuntime;
import io.kringle.node.spi.MemberOnly;
import io.kringle.node.spi.NodeContext;
import io.kringle.node.spi.ProtocolStack;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.routing.AskOptions;
import io.kringle.routing.Responder;
import io.kringle.spi.MoveService;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Asks other nodes to change their id for a rebalancing, and serves their requests. */
final class NodeMover implements MoveService, FeatureRuntime {

  private final LiveNode local;
  private final NodeConfig config;
  private final CallQueue calls;
  private final MemberOnly memberOnly;
  private final Platform platform;
  private final Platform.Relocation relocation;
  private Optional<MoveOperation> latest = Optional.empty();

  NodeMover(LiveNode local, NodeConfig config, NodeContext context, Platform platform) {
    this.local = local;
    this.config = config;
    this.platform = platform;
    calls = context.calls();
    memberOnly = context.memberOnly();
    relocation = platform.relocation();
  }

  @Override
  public KringleFuture<Status> status(String node) {
    return calls.validating(() -> ask(Id.ofHex(node), new MoveQuery(Id.ofHex(node))));
  }

  @Override
  public KringleFuture<Status> start(String node, String target, Duration timeout) {
    return calls.validating(() -> {
      long millis = Arguments.timeout(timeout).toMillis();
      Id id = Id.ofHex(node);
      return ask(id, new MoveRequest(id, Id.ofHex(target), millis));
    });
  }

  private KringleFuture<Status> ask(Id node, NodeMessage request) {
    BiConsumer<ProtocolStack, Consumer<Result<Status>>> send =
        (stack, done) ->
            stack
                .routing()
                .ask(node, request, AskOptions.DEFAULT, got -> done.accept(got.then(this::read)));
    return calls.ask(memberOnly.operation(Failure.Kind.REFUSED, "move nodes", send));
  }

  private Result<Status> read(Message message) {
    return message instanceof MoveReply reply
        ? Result.ok(reply.status())
        : Result.failed(Failure.Kind.REFUSED, "the member sent an unexpected response");
  }

  @Override
  public Map<Class<?>, Object> apis() {
    return Map.of(MoveService.class, this);
  }

  @Override
  public void attach(ProtocolStack stack) {
    stack
        .routing()
        .onDeliver(
            MoveQuery.class,
            (delivery, query, responder) -> serve(stack, query.node(), responder, () -> {}));
    stack
        .routing()
        .onDeliver(
            MoveRequest.class,
            (delivery, move, responder) -> serve(stack, move.node(), responder, () -> begin(move)));
  }

  private void serve(ProtocolStack stack, Id node, Responder responder, Runnable action) {
    if (!stack.ring().self().id().equals(node)) {
      responder.fail(Failure.of(Failure.Kind.NOT_FOUND, "no member has the id " + node));
      return;
    }
    try {
      action.run();
      responder.reply(new MoveReply(status(stack)));
    } catch (IllegalArgumentException | IllegalStateException refused) {
      String reason = "node %s cannot move: %s".formatted(node.brief(), refused.getMessage());
      responder.fail(Failure.of(Failure.Kind.REFUSED, reason));
    }
  }

  private void begin(MoveRequest move) {
    Optional<Id> current = latest.filter(MoveOperation::isInFlight).map(MoveOperation::target);
    if (current.isEmpty()) {
      Runnable changeId = relocation.prepare(move.node(), move.target());
      MoveOperation next = new MoveOperation(local, calls, platform, config.replicas(), move);
      latest = Optional.of(next.begin(changeId));
    } else if (!current.get().equals(move.target())) {
      throw new IllegalStateException("it is already moving to " + current.get().brief());
    }
  }

  private Status status(ProtocolStack stack) {
    return new Status(
        latest.map(MoveOperation::state).orElse(State.IDLE),
        latest.map(MoveOperation::failure).orElse(""),
        stack.records().arcs().size(),
        relocation.obstacle(),
        config.replicas(),
        config.layers().ring().leafSetSize());
  }
}
