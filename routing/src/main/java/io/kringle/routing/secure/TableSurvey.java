package io.kringle.routing.secure;

import io.kringle.common.BackOff;
import io.kringle.ring.Id;
import io.kringle.ring.LeafSet;
import io.kringle.ring.RingListener;
import io.kringle.ring.RingView;
import io.kringle.ring.World;
import io.kringle.routing.table.Digits;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * Fills the attack-resistant (constrained) routing table by searching for each entry's ideal peer:
 * quickly once, then slowly to follow churn. The peers that make contact by themselves may be
 * mostly hostile.
 */
final class TableSurvey implements RingListener {
  private static final Duration INITIAL_INTERVAL = Duration.ofSeconds(2);
  private static final Duration STEADY_INTERVAL = Duration.ofMinutes(1);

  /** A cell with fewer expected nodes offers no choice. */
  private static final double MIN_NODES_PER_CELL = 2;

  private final World world;
  private final RingView ring;
  private final ConstrainedCells cells;
  private final Consumer<Id> search;
  private Duration interval = INITIAL_INTERVAL;
  private int row;
  private int column;

  TableSurvey(World world, RingView ring, ConstrainedCells cells, Consumer<Id> search) {
    this.world = world;
    this.ring = ring;
    this.cells = cells;
    this.search = search;
  }

  @Override
  public void joined() {
    later();
  }

  private void later() {
    world.after(BackOff.jitter(interval, world.random()), this::surveyCell);
  }

  private void surveyCell() {
    if (nodesInACell() >= MIN_NODES_PER_CELL) {
      Id point = cells.point(row, column);
      if (!ring.leafSet().covers(point)) {
        search.accept(point);
      }
      next();
    } else {
      restart();
    }
    later();
  }

  private void next() {
    column = (column + 1) % Digits.BASE;
    row += column == 0 ? 1 : 0;
  }

  private void restart() {
    interval = row == 0 ? interval : STEADY_INTERVAL;
    row = 0;
    column = 0;
  }

  /** Estimates the nodes per cell of the current row, from the density of the leaves. */
  private double nodesInACell() {
    LeafSet leaves = ring.leafSet();
    double nodes = leaves.peers().size() / Math.max(leaves.span(), Double.MIN_NORMAL);
    return nodes / Math.pow(Digits.BASE, row + 1.0);
  }
}
