package io.kringle.node.spi;

import io.kringle.Kringle;
import io.kringle.KringleClock;
import io.kringle.KringleFuture;
import io.kringle.MemberList;
import io.kringle.common.Result;
import io.kringle.common.access.Role;
import io.kringle.node.spi.admission.AdmissionController;
import io.kringle.node.spi.admission.Lane;
import io.kringle.node.spi.json.PayloadTypes;
import io.kringle.transport.tcp.SideConnections;
import io.micrometer.core.instrument.MeterRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Gives the Java API of a feature, such as the store, access to the node's shared facilities.
 *
 * @param node the node itself; must not be called before it has started
 * @param calls passes calls from any thread to the layers
 * @param handlers runs the application's code
 * @param admission reserves processors, memory and other resources for handlers
 * @param loopClock runs its tasks on the event loop, where no handler can delay them
 * @param payloadTypes serializes the application's objects
 * @param sideConnections opens the feature's own TCP connections to peers; empty in a simulation
 * @param dataDirectory the node's data directory, in which a feature may use a subdirectory of its
 *     own name from {@link FeatureRuntime#attach} on, when the directory is locked; empty if the
 *     node has none, and in a simulation
 * @param diskReserveBytes the free disk space below which the node rejects writes
 * @param memberOnly refuses what a client cannot do
 */
public record NodeContext(
    Kringle node,
    CallQueue calls,
    Handlers handlers,
    AdmissionController admission,
    KringleClock loopClock,
    MeterRegistry meters,
    FeatureSettings settings,
    PayloadTypes payloadTypes,
    Optional<SideConnections> sideConnections,
    Optional<Path> dataDirectory,
    long diskReserveBytes,
    MemberOnly memberOnly) {

  /**
   * Returns the configured name and tags of the node. Unlike {@code node().members().self()}, this
   * may be called before the node has started.
   */
  public MemberSettings member() {
    return settings.get(MemberSettings.class);
  }

  /** Runs a task in a step of the node, whatever the call limit; see {@link CallQueue#cleanUp}. */
  public void inStep(Consumer<ProtocolStack> task) {
    var _ =
        calls.cleanUp((stack, done) -> {
          task.accept(stack);
          done.accept(Result.ok(true));
        });
  }

  /** Calls {@link ProtocolStack#listResources}. The result's callbacks run on the event loop. */
  public KringleFuture<MemberList> listResources(
      Role role, List<String> prefixes, Duration timeout) {
    return CallQueue.harmless(
        calls
            .<MemberList>ask(
                Lane.LISTINGS, (stack, done) -> stack.listResources(role, prefixes, timeout, done))
            .onLoop());
  }
}
