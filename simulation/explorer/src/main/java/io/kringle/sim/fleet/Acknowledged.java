package io.kringle.sim.fleet;

import io.kringle.sim.RunContext;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Tracks the data that a simulated ring has acknowledged, and so must still have at the end. */
public final class Acknowledged {
  private final RunContext context;
  private final String what;
  private final Map<String, Long> sinceNanos = new LinkedHashMap<>();
  private final Set<String> confirmed = new LinkedHashSet<>();

  /** Creates an empty set. {@code what} completes "3 of 40 acknowledged ...". */
  public Acknowledged(RunContext context, String what) {
    this.context = context;
    this.what = what;
  }

  /** Records an acknowledgement, unless there is an earlier one. */
  public void add(String name) {
    sinceNanos.putIfAbsent(name, context.now());
  }

  /** Stops expecting data, because its deletion was requested. */
  public void remove(String name) {
    sinceNanos.remove(name);
  }

  /** Stops expecting the data that a backup which began at the given time may lack. */
  public void keepUntil(long nanos) {
    sinceNanos.values().removeIf(since -> since >= nanos);
  }

  /** Returns all names, oldest first. */
  public List<String> all() {
    return List.copyOf(sinceNanos.keySet());
  }

  /** Returns the names that were acknowledged before the given time, oldest first. */
  public List<String> before(long nanos) {
    return sinceNanos.entrySet().stream()
        .filter(each -> each.getValue() < nanos)
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Records that data has been found. */
  public void confirm(String name) {
    confirmed.add(name);
  }

  /** Returns the names that are not confirmed, oldest first. */
  public List<String> unconfirmed() {
    return sinceNanos.keySet().stream().filter(name -> !confirmed.contains(name)).toList();
  }

  /** Describes the unconfirmed data, if there is any. */
  public Optional<String> pending() {
    List<String> open = unconfirmed();
    return open.stream()
        .findFirst()
        .map(first ->
            "%d of %d acknowledged %s, such as '%s'"
                .formatted(open.size(), sinceNanos.size(), what, first));
  }
}
