package io.kringle.workloads.scale;

import io.kringle.sim.fleet.Application;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Checks in a simulation that an acknowledged message or change reaches every receiver that
 * listened before it was sent, unless that receiver departs.
 */
final class DeliveryChecker {
  private final String what;
  private final Map<String, List<Application>> listeners = new HashMap<>();

  /** The receivers that each item has yet to reach. */
  private final Map<String, Set<Application>> pending = new LinkedHashMap<>();

  private final Set<String> acknowledged = new HashSet<>();

  DeliveryChecker(String what) {
    this.what = what;
  }

  void listening(String channel, Application node) {
    listeners.computeIfAbsent(channel, first -> new ArrayList<>()).add(node);
  }

  void sending(String channel, String item) {
    pending.put(item, new LinkedHashSet<>(listeners.getOrDefault(channel, List.of())));
  }

  void acknowledged(String item) {
    acknowledged.add(item);
  }

  void received(Application node, String item) {
    Set<Application> receivers = pending.get(item);
    if (receivers != null && receivers.remove(node) && receivers.isEmpty()) {
      pending.remove(item);
    }
  }

  /** Stops expecting the items of which a receiver was told that it may have missed them. */
  void waive(Application node, Predicate<String> items) {
    pending.keySet().stream().filter(items).toList().forEach(item -> received(node, item));
  }

  void check(Outcomes outcomes) {
    pending.forEach((item, receivers) ->
        receivers.stream()
            .filter(node -> acknowledged.contains(item) && !node.hasDeparted())
            .forEach(node -> outcomes.lost(what, item + " has not reached " + node)));
  }
}
