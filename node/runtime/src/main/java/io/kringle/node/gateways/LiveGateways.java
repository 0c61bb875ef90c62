package io.kringle.node.gateways;

import io.kringle.Registration;
import io.kringle.RingClient;
import io.kringle.common.access.Grant;
import io.kringle.common.access.Role;
import io.kringle.node.clients.ClientDirectory;
import io.kringle.node.spi.FeatureRuntime;
import io.kringle.node.spi.NodeContext;
import io.kringle.node.spi.ProtocolStack;
import io.kringle.replication.service.ClientProfile;
import io.kringle.replication.service.VerifiedClient;
import io.kringle.ring.Id;
import io.kringle.spi.GatewayLinks;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

/** Implements {@link GatewayLinks}, across the restarts of a node. */
final class LiveGateways implements GatewayLinks, FeatureRuntime {
  private static final Duration LIST_TIMEOUT = Duration.ofSeconds(3);

  private final NodeContext context;

  /** The number of registrations of each program. */
  private final Map<VerifiedClient, Integer> programs = new ConcurrentHashMap<>();

  private volatile Optional<Gateway> gateway = Optional.empty();

  LiveGateways(NodeContext context) {
    this.context = context;
  }

  @Override
  public Map<Class<?>, Object> apis() {
    return Map.of(GatewayLinks.class, this);
  }

  @Override
  public void attach(ProtocolStack stack) {
    stack
        .layer(GatewaysLayer.class)
        .start(() -> gateway, task -> context.calls().enter(stack, task));
    stack.layer(ClientDirectory.class).include(programs.keySet());
  }

  @Override
  public void open(Gateway opened) {
    gateway = Optional.of(opened);
  }

  @Override
  public String self() {
    return context.node().id();
  }

  /** Not subject to the limit on calls, because the results of handlers relieve the ring. */
  @Override
  public CompletionStage<byte[]> ask(String member, byte[] request) {
    Id id = Id.ofHex(member);
    return context
        .calls()
        .<byte[]>cleanUp((stack, done) -> stack.layer(GatewaysLayer.class).ask(id, request, done))
        .onLoop();
  }

  @Override
  public CompletionStage<List<String>> urls() {
    return context
        .listResources(Role.MONITOR, Grant.ALL, LIST_TIMEOUT)
        .thenApply(ring ->
            ring.reports().stream()
                .flatMap(member -> member.resources(GatewaysLayer.URL).stream())
                .sorted()
                .toList());
  }

  @Override
  public Registration addProgram(RingClient program) {
    VerifiedClient entry =
        new VerifiedClient(
            Id.ofKey(program.toString()),
            new ClientProfile(program.name(), program.version()),
            program.credential());
    programs.merge(entry, 1, Integer::sum);
    AtomicBoolean isClosed = new AtomicBoolean();
    return () -> {
      if (!isClosed.getAndSet(true)) {
        programs.computeIfPresent(entry, (same, count) -> count == 1 ? null : count - 1);
      }
    };
  }
}
