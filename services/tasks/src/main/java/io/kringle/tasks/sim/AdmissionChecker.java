package io.kringle.tasks.sim;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What the callers and handlers of an {@link AdmissionRun} saw, and what is wrong with it. Nodes go
 * by their ids, calls by their numbers.
 */
final class AdmissionChecker {
  private final List<Entry> calls = new ArrayList<>();

  /**
   * Nodes that crashed, paused or were cut off. A request from or to one of them, or for one of
   * their keys, may reach the next owner too, which knows nothing of the first. That excuses a
   * second handler, but none of a refused call.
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

  /** Notes a call, and returns its number. */
  int called(String node, String owner) {
    calls.add(new Entry(node, owner));
    return calls.size() - 1;
  }

  /** Whatever happens, this call is not to be handled twice. */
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

  /** The calls that a node has made so far need not end. */
  void crashed(String node) {
    calls.stream().filter(call -> call.caller.equals(node)).forEach(call -> call.isOrphan = true);
  }

  /** Notes how often each node has refused one and the same request. */
  void asked(List<Long> times) {
    if (times.stream().anyMatch(each -> each > 1)
        || times.stream().filter(each -> each > 0).count() > 4) {
      violation("one request was refused so often by each node: " + times);
    }
  }

  void violation(String what) {
    violation = violation.or(() -> Optional.of(what));
  }

  /** The first thing that is wrong, once the time of all calls is over. */
  Optional<String> verdict() {
    for (int number = 0; number < calls.size(); number++) {
      Entry call = calls.get(number);
      if (call.ends > 1 || (call.ends == 0 && !call.isOrphan)) {
        violation("call " + number + " ended " + call.ends + " times");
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
