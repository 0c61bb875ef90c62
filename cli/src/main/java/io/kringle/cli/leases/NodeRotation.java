package io.kringle.cli.leases;

import io.kringle.cli.client.NodeClient;
import io.kringle.cli.support.CommandFailure;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** Selects one of several nodes, and moves on to the next when it fails. Thread-safe. */
final class NodeRotation {
  private final List<NodeClient> nodes;
  private final AtomicInteger index = new AtomicInteger();

  private NodeRotation(List<NodeClient> nodes) {
    this.nodes = List.copyOf(nodes);
  }

  /** Selects the first node that responds; throws a {@link CommandFailure} if none does. */
  static NodeRotation connect(List<NodeClient> nodes) {
    NodeRotation rotation = new NodeRotation(nodes);
    for (int left = nodes.size() - 1; ; left--) {
      try {
        rotation.probe();
        return rotation;
      } catch (CommandFailure unreachable) {
        if (left == 0) {
          throw unreachable;
        }
        rotation.advance();
      }
    }
  }

  /** Throws a {@link CommandFailure} if the selected node does not respond. */
  void probe() {
    current().get("/livez").exchange();
  }

  NodeClient current() {
    return nodes.get(index.get());
  }

  void advance() {
    index.updateAndGet(at -> (at + 1) % nodes.size());
  }

  int size() {
    return nodes.size();
  }
}
