package io.kringle.sim.overlay;

import io.kringle.ring.Id;
import io.kringle.sim.Distribution;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Records the outcomes of simulated key lookups. For delivered lookups it keeps only statistics.
 *
 * <p>Invariant: {@code open} holds the undelivered lookups in the order of their start.
 */
final class LookupLog {
  /** The maximum number of failed lookups that are reported by number. */
  private static final int MAX_ASTRAY = 5;

  private final Map<Integer, Begun> open = new LinkedHashMap<>();
  private final List<Integer> hops = new ArrayList<>();
  private final List<Double> ratios = new ArrayList<>();
  private final List<Integer> astray = new ArrayList<>();
  private int begun;
  private int late;
  private int misdelivered;
  private double delays;
  private double directs;

  private record Begun(Id by, long at) {}

  void begin(int number, Id by, long now) {
    begun++;
    open.put(number, new Begun(by, now));
  }

  boolean hasOpen() {
    return !open.isEmpty();
  }

  /** Records a delivery, possibly repeated, at the owner of the key. */
  void arrived(int number, Id at, int hopsMade, long now, Direct direct) {
    Begun lookup = open.remove(number);
    if (lookup == null) {
      return;
    }
    long delay = now - lookup.at;
    if (delay > Lookup.MAX_DURATION.toNanos()) {
      late++;
      wentAstray(number);
      return;
    }
    hops.add(hopsMade);
    if (!at.equals(lookup.by)) {
      long nearest = direct.nanos(lookup.by, at);
      delays += delay;
      directs += nearest;
      ratios.add((double) delay / nearest);
    }
  }

  void misdelivered(int number) {
    misdelivered++;
    wentAstray(number);
  }

  private void wentAstray(int number) {
    if (astray.size() < MAX_ASTRAY) {
      astray.add(number);
    }
  }

  /** Gives the latency of the direct path between two nodes. */
  interface Direct {
    long nanos(Id from, Id to);
  }

  LookupFigures figures(Predicate<Id> lives) {
    List<Integer> lost = new ArrayList<>();
    open.forEach(
        (number, lookup) -> {
          if (lives.test(lookup.by)) {
            lost.add(number);
          }
        });
    lost.forEach(this::wentAstray);
    return new LookupFigures(
        begun,
        lost.size() + late,
        misdelivered,
        open.size() - lost.size(),
        Distribution.of(hops),
        directs == 0 ? 0 : delays / directs,
        Distribution.of(ratios),
        astray.stream().distinct().toList());
  }
}
