package io.kringle.node.spi.admission;

import io.kringle.ResourceRequest;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Tracks the usage of each resource of a node. Not thread-safe. */
public final class ResourcePool {
  /** Sums of fractional processors are inexact. */
  private static final double ROUNDING = 1e-6;

  private final Capacity capacity;
  private final Map<String, Double> used = new HashMap<>();

  ResourcePool(Capacity capacity) {
    this.capacity = capacity;
  }

  /** Returns the same needs with the amounts of each resource added up. */
  public static List<ResourceRequest> sums(List<ResourceRequest> needs) {
    Map<String, Double> sums = new LinkedHashMap<>();
    needs.forEach(need -> sums.merge(need.resource(), need.amount(), Double::sum));
    return sums.entrySet().stream()
        .map(sum -> ResourceRequest.of(sum.getKey(), sum.getValue()))
        .toList();
  }

  ResourcePool copy() {
    ResourcePool copy = new ResourcePool(capacity);
    copy.used.putAll(used);
    return copy;
  }

  /**
   * Returns the first resource of which too little is left. The needs must name each resource once.
   */
  Optional<String> lacking(List<ResourceRequest> needs) {
    return needs.stream()
        .filter(need -> used(need.resource()) + need.amount() > declared(need) + ROUNDING)
        .map(ResourceRequest::resource)
        .findFirst();
  }

  /** Returns the first resource of which even an idle node has too little. */
  Optional<String> alwaysLacking(List<ResourceRequest> needs) {
    return new ResourcePool(capacity).lacking(needs);
  }

  /** Returns how many times the needs fit the capacity; unlimited for no needs. */
  int fitting(List<ResourceRequest> needs) {
    return needs.stream()
        .mapToInt(need -> (int) ((declared(need) + ROUNDING) / need.amount()))
        .min()
        .orElse(Integer.MAX_VALUE);
  }

  void take(List<ResourceRequest> needs) {
    needs.forEach(need -> used.merge(need.resource(), need.amount(), Double::sum));
  }

  void giveBack(List<ResourceRequest> needs) {
    needs.forEach(need -> used.merge(need.resource(), -need.amount(), Double::sum));
  }

  double used(String resource) {
    return used.getOrDefault(resource, 0.0);
  }

  private double declared(ResourceRequest need) {
    return capacity.declared().getOrDefault(need.resource(), 0.0);
  }

  /** Describes the usage of the needed resources. */
  String describe(List<ResourceRequest> needs) {
    return needs.stream()
        .map(need ->
            String.format(
                Locale.ROOT,
                "the resource %s is in use: %.1f of this node's %.1f units are reserved",
                need.resource(),
                used(need.resource()),
                declared(need)))
        .collect(Collectors.joining(", "));
  }
}
