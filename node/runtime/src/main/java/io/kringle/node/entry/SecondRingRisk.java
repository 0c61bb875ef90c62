package io.kringle.node.entry;

import io.kringle.Finding;
import io.kringle.node.config.NodeConfig;
import io.kringle.node.spi.HealthReport;
import io.kringle.ring.Event;
import io.kringle.ring.Peer;
import io.kringle.ring.RingListener;
import io.kringle.ring.World;
import java.util.Optional;

/**
 * Warns that a node is configured so that a restart could create a second, separate ring. Such a
 * member forgets its ring when it ends, and needs no other node to found one. Used in steps.
 */
public final class SecondRingRisk implements RingListener {
  private static final String REMEDY =
      "set kringle.data, or give all nodes the same kringle.seeds and a kringle.expect of most of"
          + " them";

  private final World world;
  private final Optional<String> cause;
  private boolean hasPeer;

  public SecondRingRisk(World world, NodeConfig config) {
    this.world = world;
    cause =
        config.client() || config.data().isPresent() ? Optional.empty() : whyItFoundsAlone(config);
  }

  /** Mirrors the cases of {@link RingEntry#enter}. */
  private static Optional<String> whyItFoundsAlone(NodeConfig config) {
    if (config.seeds().isEmpty()) {
      return Optional.of("no seeds");
    }
    if (config.expect() > 0) {
      return Optional.of("expect = 1").filter(any -> config.expect() == 1);
    }
    return Optional.of("may-start-ring").filter(any -> config.mayStartRing());
  }

  @Override
  public void arrived(Peer peer) {
    if (!hasPeer) {
      hasPeer = true;
      warning().ifPresent(line -> world.report(Event.of("second-ring-risk").with("reason", line)));
    }
  }

  /** Adds the finding, if the node is at risk. */
  public void health(HealthReport report) {
    warning().ifPresent(line -> report.warning(Finding.SECOND_RING_RISK, line));
  }

  private Optional<String> warning() {
    return cause
        .filter(any -> hasPeer)
        .map(setting ->
            ("this node has %s and no data directory, so if it restarts while it is cut off,"
                    + " it founds a second ring, whose writes are lost: %s")
                .formatted(setting, REMEDY));
  }
}
