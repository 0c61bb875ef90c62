package io.kringle.workloads.tasks;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Records the service calls of an overload simulation, and checks their outcomes. */
final class AdmissionChecker {
  private final List<Entry> calls = new ArrayList<>();
  private final Set<Integer> refused = new HashSet<>();

  /**
   * The nodes that crashed, paused or were partitioned. A request from or to such a node, or for
   * one of its keys, may also reach the next owner. That permits a second handler, but no handler
   * for a refused call.
   */
  private final Set<String> struck = new HashSet<>();

  private Optional<String> violation = Optional.empty();

  private record Entry(
      String caller,
      String owner,
      boolean isRemembered,
      boolean isAmidFaults,
      List<String> handlers) {}

  /**
   * Records a call, and returns its number.
   *
   * @param isRemembered whether it is deduplicated, and so must never be handled twice
   * @param isAmidFaults whether any node may be struck
   */
  int called(String node, String owner, boolean isRemembered, boolean isAmidFaults) {
    calls.add(new Entry(node, owner, isRemembered, isAmidFaults, new ArrayList<>()));
    return calls.size() - 1;
  }

  void handled(int call, String node) {
    calls.get(call).handlers.add(node);
  }

  void refused(int call) {
    refused.add(call);
  }

  void struck(String node) {
    struck.add(node);
  }

  /** Checks how often each node refused the same request. */
  void asked(List<Long> times) {
    if (times.stream().anyMatch(each -> each > 1)
        || times.stream().filter(each -> each > 0).count() > 4) {
      violation(
          "a rejected request was retried more often than allowed; the rejections per node were "
              + times);
    }
  }

  void violation(String what) {
    violation = violation.or(() -> Optional.of(what));
  }

  /** Returns the first violation. Call this after all calls have timed out. */
  Optional<String> verdict() {
    for (int number = 0; number < calls.size(); number++) {
      Entry call = calls.get(number);
      boolean isRefused = refused.contains(number);
      long handled = call.handlers.stream().filter(node -> !struck.contains(node)).count();
      boolean isUndisturbed =
          !call.isAmidFaults && !struck.contains(call.caller) && !struck.contains(call.owner);
      if ((isRefused && !call.handlers.isEmpty())
          || (isUndisturbed && handled > 1)
          || (call.isRemembered && call.handlers.size() > 1)) {
        violation(
            "call "
                + number
                + (isRefused ? " was refused, and" : "")
                + " was handled by "
                + call.handlers);
      }
    }
    return violation;
  }
}
