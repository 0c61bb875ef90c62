package io.kringle.workloads.pubsub;

import io.kringle.BroadcastReach;
import io.kringle.common.Bytes;
import io.kringle.common.Result;
import io.kringle.pubsub.protocol.Broadcasts.Received;
import io.kringle.pubsub.runtime.TopicsLayer;
import io.kringle.sim.RunContext;
import io.kringle.sim.SimulatedCluster;
import io.kringle.sim.stack.StackNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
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
  private static final Duration MEAN = Duration.ofSeconds(4);
  private static final List<Duration> TIMEOUT =
      List.of(Duration.ofMillis(500), Duration.ofSeconds(10));
  private static final int MAX_HOPS = 6;
  private static final int MAX_TO_ALL = 3;
  private static final double IS_FLOOD = 0.2;

  private final RunContext context;
  private final Map<String, Set<StackNode>> heard = new HashMap<>();
  private final List<Sent> sent = new ArrayList<>();
  private int floods;

  BroadcastChecker(RunContext context) {
    this.context = context;
  }

  private static final class Sent {
    private final String text;
    private Optional<Result<BroadcastReach>> answer = Optional.empty();

    Sent(String text) {
      this.text = text;
    }
  }

  void listenAt(StackNode node) {
    node.layer(TopicsLayer.class).broadcasts().listen(message -> heard(node, message));
  }

  private void heard(StackNode node, Received message) {
    String text = message.payload().toUtf8();
    if (!heard.computeIfAbsent(text, any -> new HashSet<>()).add(node)) {
      context.fail("a node received the broadcast '" + text + "' twice");
    }
  }

  void begin(SimulatedCluster<StackNode> ring) {
    ring.repeatUntilFaultsEnd(MEAN, () -> ring.anyCaller().ifPresent(at -> turn(at.runningNode())));
  }

  private void turn(StackNode from) {
    if (context.random().chance(IS_FLOOD)) {
      Bytes payload = Bytes.utf8("flood " + ++floods);
      from.layer(TopicsLayer.class)
          .broadcasts()
          .flood(payload, context.random().between(1, MAX_HOPS), done -> {});
    } else {
      send(from, context.random().pick(TIMEOUT));
    }
  }

  private Sent send(StackNode from, Duration timeout) {
    Sent one = new Sent("broadcast " + sent.size());
    sent.add(one);
    from.layer(TopicsLayer.class)
        .broadcasts()
        .broadcast(
            Bytes.utf8(one.text),
            timeout,
            result -> {
              if (one.answer.isPresent()) {
                context.fail(
                    "the sender of the broadcast '"
                        + one.text
                        + "' got two responses instead of one");
              }
              one.answer = Optional.of(result);
            });
    return one;
  }

  private int hearers(Sent one) {
    return heard.getOrDefault(one.text, new HashSet<>()).size();
  }

  /**
   * Checks that a broadcast reaches all nodes of a healed ring. The first attempts may discover a
   * dead node; their counts are then correct, but not marked as exact.
   */
  Optional<String> reachAll(SimulatedCluster<StackNode> ring) {
    StackNode from = context.random().pick(ring.active()).runningNode();
    int nodes = ring.active().size();
    Sent last = reachAll(from);
    for (int sent = 1; sent < MAX_TO_ALL && !isExact(last) && isCounted(last, nodes); sent++) {
      last = reachAll(from);
    }
    return isExact(last) && isCounted(last, nodes)
        ? Optional.empty()
        : Optional.of(
            "the simulation's final broadcast '%s' must reach every node and report that to its sender, but it reached %d of %d nodes, and its sender got %s"
                .formatted(last.text, hearers(last), nodes, last.answer));
  }

  private boolean isCounted(Sent one, int nodes) {
    return hearers(one) == nodes && reach(one).filter(r -> r.nodes() == nodes).isPresent();
  }

  private static boolean isExact(Sent one) {
    return reach(one).filter(BroadcastReach::exact).isPresent();
  }

  private Sent reachAll(StackNode from) {
    Sent one = send(from, TIMEOUT.get(1));
    context.simulation().runUntil(one.answer::isPresent, TIMEOUT.get(1).multipliedBy(2));
    return one;
  }

  void check() {
    for (Sent one : sent) {
      int reported = reach(one).map(BroadcastReach::nodes).orElse(0);
      if (reported > hearers(one)) {
        context.fail(
            "the broadcast '%s' reached only %d nodes, but its sender was told that it reached %d"
                .formatted(one.text, hearers(one), reported));
      }
    }
  }

  private static Optional<BroadcastReach> reach(Sent one) {
    return one.answer.flatMap(
        answer -> answer.fold(Optional::of, failure -> Optional.<BroadcastReach>empty()));
  }
}
