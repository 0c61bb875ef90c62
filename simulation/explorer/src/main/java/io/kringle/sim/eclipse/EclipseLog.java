package io.kringle.sim.eclipse;

import io.kringle.ring.Id;
import io.kringle.sim.Distribution;
import io.kringle.sim.overlay.Lookup;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Records whether key lookups reach their target during a simulated attack on routing. */
final class EclipseLog {
  private final Map<Integer, Begun> open = new LinkedHashMap<>();
  private final List<Double> millis = new ArrayList<>();
  private int begun;
  private int passedOver;

  private record Begun(Id owner, long at) {}

  /** Counts a key that is skipped because a hostile node owns it. */
  void passOver() {
    passedOver++;
  }

  void begin(int number, Id owner, long now) {
    begun++;
    open.put(number, new Begun(owner, now));
  }

  void arrived(int number, Id at, long now) {
    Begun lookup = open.get(number);
    if (lookup != null
        && lookup.owner.equals(at)
        && now - lookup.at <= Lookup.MAX_DURATION.toNanos()) {
      open.remove(number);
      millis.add((now - lookup.at) / 1e6);
    }
  }

  EclipseFigures figures() {
    return new EclipseFigures(begun, millis.size(), passedOver, Distribution.of(millis));
  }
}
