package io.kringle.node.spi;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to stop all operations that a stage waits for. It succeeds only if none of them has
 * had an effect, and then none ever will.
 */
final class Cancellation {
  /** A demand as it was seen. It is harmless if it belongs to a stage that is. */
  private record Seen(Demand demand, int state, boolean isHarmless) {}

  private final Demand last;

  /** A stage comes before those that it waits for. */
  private List<Seen> stages;

  Cancellation(Demand last) {
    this.last = last;
    stages = collect(last);
  }

  private static List<Seen> collect(Demand last) {
    List<Seen> found = new ArrayList<>();
    Set<Demand> known = Collections.newSetFromMap(new IdentityHashMap<>());
    // Not recursive, because a loop of stages makes a chain of any length.
    Deque<Seen> open = new ArrayDeque<>();
    visit(last, false, known, open);
    for (Seen each = open.poll(); each != null; each = open.poll()) {
      found.add(each);
      visit(each.demand().next(), each.isHarmless(), known, open);
      visit(each.demand().other(), each.isHarmless(), known, open);
    }
    return found;
  }

  private static void visit(
      @Nullable Demand demand, boolean isHarmless, Set<Demand> known, Deque<Seen> open) {
    if (demand != null && known.add(demand)) {
      open.add(new Seen(demand, demand.state(), isHarmless || demand.isHarmless()));
    }
  }

  /**
   * Stops the operations, and returns false if it is too late.
   *
   * @param closesResult whether the stage would close a result that has arrived, before any
   *     function has seen it
   */
  boolean tryStop(boolean closesResult) {
    int obstacles = closesResult ? Demand.EFFECT : Demand.EFFECT | Demand.HELD;
    while (stages.stream().allMatch(each -> each.isHarmless() || (each.state() & obstacles) == 0)) {
      if (stopUnchanged()) {
        return true;
      }
      stages = collect(last);
    }
    return false;
  }

  /** Begins with the earliest stage: if that has just begun, the later ones must follow it. */
  private boolean stopUnchanged() {
    for (Seen each : stages.reversed()) {
      if (each.isHarmless()) {
        each.demand().stop();
      } else if (!each.demand().stopIfStill(each.state())) {
        return false;
      }
    }
    return true;
  }

  /** Stops the calls that can still be stopped, for a caller that is promised nothing. */
  void stopCalls() {
    for (Seen each : stages) {
      if (each.demand().isOperation()) {
        each.demand().stop();
      }
    }
  }

  /** Tells the operations that can end early, such as waits, that nobody wants their result. */
  void signal() {
    stages.forEach(each -> each.demand().signalCancel());
  }
}
