package io.kringle.workloads.tasks;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Records the service calls of an overload simulation, and checks their outcomes. */
final class AdmissionChecker {
  private final List<Entry> calls = new ArrayList<>();

  /**
   * The nodes that crashed, paused or were partitioned. A request from or to such a node, or for
   * one of its keys, may also reach the next owner. That permits a second handler, but no handler
   * for a refused call.
   */
  private final Set<String> struck = new HashSet<>();

  private Optional<String> violation = Optional.empty();

  private static final class Entry {
    final String caller;
    final String owner;
    final List<String> handlers = new ArrayList<>();
    int ends;
    boolean isRefused;
    boolean isOrphan;
    boolean isRemembered;

    Entry(String caller, String owner) {
      this.caller = caller;
      this.owner = owner;
    }
  }

  int called(String node, String owner) {
    calls.add(new Entry(node, owner));
    return calls.size() - 1;
  }

  /** Marks a deduplicated call, which must never be handled twice. */
  void remembered(int call) {
    calls.get(call).isRemembered = true;
  }

  void handled(int call, String node) {
    calls.get(call).handlers.add(node);
  }

  void ended(int call, boolean isRefused) {
    calls.get(call).ends++;
    calls.get(call).isRefused = isRefused;
  }

  void struck(String node) {
    struck.add(node);
  }

  /** Exempts the earlier calls of a crashed node from having to complete. */
  void crashed(String node) {
    calls.stream().filter(call -> call.caller.equals(node)).forEach(call -> call.isOrphan = true);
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
      if (call.ends > 1 || (call.ends == 0 && !call.isOrphan)) {
        violation(
            "call "
                + number
                + " completed "
                + call.ends
                + " times, but every call must complete exactly once");
      }
      long handled = call.handlers.stream().filter(node -> !struck.contains(node)).count();
      boolean isUndisturbed = !struck.contains(call.caller) && !struck.contains(call.owner);
      if ((call.isRefused && !call.handlers.isEmpty())
          || (isUndisturbed && handled > 1)
          || (call.isRemembered && call.handlers.size() > 1)) {
        violation(
            "call "
                + number
                + (call.isRefused ? " was refused, and" : "")
                + " was handled by "
                + call.handlers);
      }
    }
    return violation;
  }
}
