package io.kringle.node.gateways;

import io.kringle.Finding;
import io.kringle.common.BoundedMap;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.node.spi.HealthReport;
import io.kringle.node.spi.Layer;
import io.kringle.node.spi.LayerContext;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.RingListener;
import io.kringle.routing.AskOptions;
import io.kringle.spi.GatewayLinks;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Carries requests between the gateways of members, and tells the ring about this node's. */
final class GatewaysLayer implements Layer, RingListener {
  /** The kind of the resource that is the URL of a gateway. */
  static final String URL = "http-url";

  /** A member that returns within this time may still have the work of its streams. */
  private static final Duration MAX_PAUSE = Duration.ofSeconds(10);

  private static final int MAX_DEPARTURES = 256;

  private final LayerContext node;
  private final BoundedMap<Id, Long> departures = new BoundedMap<>(MAX_DEPARTURES);
  private Supplier<Optional<GatewayLinks.Gateway>> gateway = Optional::empty;

  /** A request or a response, which only gateways read. Clients may not send it. */
  record Relayed(Bytes content) implements Message {}

  GatewaysLayer(LayerContext node) {
    this.node = node;
    node.ring().listen(this);
  }

  @Override
  public void departed(Peer peer, boolean inherited) {
    departures.putNewest(peer.id(), node.world().now());
  }

  private boolean mayBePaused(Id member) {
    long since = node.world().now() - MAX_PAUSE.toNanos();
    return !member.equals(node.ring().self().id())
        && (node.ring().leafSet().contains(member)
            || departures.find(member).filter(time -> time - since > 0).isPresent());
  }

  /** {@code inStep} runs a task in a step of the node. */
  void start(Supplier<Optional<GatewayLinks.Gateway>> current, Executor inStep) {
    gateway = current;
    node.routing()
        .onDeliver(
            Relayed.class,
            (delivery, request, responder) -> {
              Optional<GatewayLinks.Gateway> here =
                  gateway.get().filter(any -> delivery.key().equals(node.ring().self().id()));
              if (mayBePaused(delivery.key())) {
                responder.fail(
                    Failure.Kind.UNAVAILABLE,
                    "the member that has the stream does not respond; retry");
              } else if (here.isEmpty()) {
                responder.fail(Failure.Kind.NOT_FOUND, "no member with this id serves HTTP");
              } else {
                here.get()
                    .handle(request.content().array())
                    .thenAcceptAsync(
                        reply -> responder.reply(new Relayed(Bytes.of(reply))), inStep);
              }
            });
  }

  void ask(Id member, byte[] request, Consumer<Result<byte[]>> done) {
    node.routing()
        .ask(
            member,
            new Relayed(Bytes.of(request)),
            AskOptions.DEFAULT,
            result -> done.accept(result.then(GatewaysLayer::content)));
  }

  private static Result<byte[]> content(Message response) {
    return response instanceof Relayed relayed
        ? Result.ok(relayed.content().array())
        : Result.failed(Failure.Kind.OUTCOME_UNKNOWN, "unexpected response from a gateway");
  }

  @Override
  public Map<String, List<String>> resources(Predicate<String> isVisible) {
    String host = node.ring().self().endpoint().host();
    return gateway
        .get()
        .map(here -> Collections.singletonMap(URL, List.of(here.url(host))))
        .orElse(Collections.emptyMap());
  }

  @Override
  public void health(HealthReport report) {
    gateway
        .get()
        .ifPresent(here -> report.warnings(Finding.HANDLER_STALLED, here.stalledPrograms()));
  }
}
