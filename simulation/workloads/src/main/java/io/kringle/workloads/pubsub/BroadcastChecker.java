package io.kringle.workloads.pubsub;

import io.kringle.BroadcastReach;
import io.kringle.KringleFuture;
import io.kringle.common.Bytes;
import io.kringle.node.NodeStack;
import io.kringle.sim.fleet.Application;
import io.kringle.sim.fleet.RingContext;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Sends occasional broadcasts in a simulation, and checks their delivery. No node instance may
 * receive one twice, and no sender may count more receivers than there were. A final broadcast must
 * reach and count all nodes.
 */
final class BroadcastChecker {
  private static final List<Duration> TIMEOUTS =
      List.of(Duration.ofMillis(500), Duration.ofSeconds(10));
  private static final int MAX_HOPS = 6;
  private static final int MAX_TO_ALL = 3;
  private static final double IS_FLOOD = 0.2;

  private final RingContext context;
  private final Map<String, Set<NodeStack>> heard = new HashMap<>();
  private final Map<String, Integer> reported = new LinkedHashMap<>();
  private int sent;

  BroadcastChecker(RingContext context) {
    this.context = context;
  }

  /** Listens on the event loop, because a stopping node counts but no longer starts handlers. */
  void listenAt(Application node) {
    var _ =
        node.kringle()
            .broadcasts()
            .onLoop()
            .listen(message -> {
              if (node.isRunning() && !hearers(message.text()).add(node.machine().stack())) {
                context.fail(node + " received the broadcast '" + message.text() + "' twice");
              }
            });
  }

  private Set<NodeStack> hearers(String text) {
    return heard.computeIfAbsent(text, any -> new HashSet<>());
  }

  void act(Application node) {
    String text = "broadcast " + ++sent;
    if (context.random().chance(IS_FLOOD)) {
      context.onSuccess(
          node.kringle()
              .broadcasts()
              .flood(Bytes.utf8(text).array(), context.random().between(1, MAX_HOPS)),
          neighbours -> {});
    } else {
      context.follow(
          node,
          "a broadcast",
          send(node, text, context.random().pick(TIMEOUTS)),
          reach -> reported.put(text, reach.nodes()));
    }
  }

  private static KringleFuture<BroadcastReach> send(
      Application node, String text, Duration timeout) {
    return node.kringle().broadcasts().broadcast(Bytes.utf8(text).array(), timeout);
  }

  /**
   * Checks that a broadcast reaches all members of a stable ring. The first attempts may discover a
   * dead node; their counts are then correct, but not marked as exact.
   */
  void reachAll() {
    Application from = context.random().pick(context.fleet().members()).running().orElseThrow();
    int nodes = context.fleet().members().size();
    for (int attempt = 1; ; attempt++) {
      String text = "broadcast " + ++sent;
      Optional<BroadcastReach> reach = context.ask(from, send(from, text, TIMEOUTS.get(1)));
      boolean isCounted =
          hearers(text).size() == nodes && reach.filter(it -> it.nodes() == nodes).isPresent();
      if (isCounted && reach.get().exact()) {
        return;
      }
      if (!isCounted || attempt == MAX_TO_ALL) {
        context.fail(
            "the simulation's final broadcast '%s' must reach every node and report that to its sender, but it reached %d of %d nodes, and its sender got %s"
                .formatted(text, hearers(text).size(), nodes, reach));
        return;
      }
    }
  }

  void check() {
    reported.forEach((text, nodes) -> {
      if (nodes > hearers(text).size()) {
        context.fail(
            "the broadcast '%s' reached only %d nodes, but its sender was told that it reached %d"
                .formatted(text, hearers(text).size(), nodes));
      }
    });
  }
}
