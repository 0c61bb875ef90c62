package io.kringle;

import java.util.List;

/**
 * Reports whether a node responds, whether it is ready for requests, and its problems. Each line
 * ends with the code of its {@link Finding}.
 *
 * @param isLive whether the node responds, and its storage works. If false, restart its process
 * @param isReady whether the node has joined its ring and can serve all arcs that it stores. If
 *     false, send requests to other nodes
 * @param problems the current problems, one line each, including the reasons why the node is not
 *     live or not ready
 * @param risks the reasons, as far as this node knows, why the loss of one node may now lose data
 *     or make it unavailable, one line each. {@link RingHealth} combines those of all nodes
 * @param actions what lasts until someone acts, although the node works, such as dead tasks or a
 *     certificate that expires soon, one line each
 * @param warnings what is worth knowing, but may need no action, one line each
 */
public record Health(
    boolean isLive,
    boolean isReady,
    List<String> problems,
    List<String> risks,
    List<String> actions,
    List<String> warnings) {
  /** Copies the lists. */
  public Health {
    problems = List.copyOf(problems);
    risks = List.copyOf(risks);
    actions = List.copyOf(actions);
    warnings = List.copyOf(warnings);
  }

  /** Returns whether there are no problems. */
  public boolean isOk() {
    return problems.isEmpty();
  }
}
