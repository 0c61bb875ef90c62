package io.kringle;

import java.util.List;

/**
 * The health of the whole ring, which tells whether a node may be stopped safely now. Every feature
 * on every member contributes, and {@code kringle status} prints the result. Each line ends with
 * the code of its {@link Finding}.
 *
 * <pre>{@code
 * RingHealth health = node.members().list().await().health();
 * if (!health.isOk()) {
 *   System.out.println("Do not stop a node now: " + health.problems() + health.risks());
 * }
 * }</pre>
 *
 * @param state the verdict
 * @param problems what does not work or is lost, one line each
 * @param risks why the loss of one node may lose data or make it unavailable, one line each
 * @param actions what lasts until someone acts, such as a stuck saga, one line each. They do not
 *     affect the verdict, so that an application's failures do not hold up a rolling restart
 * @param warnings what is worth knowing, but may need no action, one line each
 */
public record RingHealth(
    State state,
    List<String> problems,
    List<String> risks,
    List<String> actions,
    List<String> warnings) {

  /** The last words, before the code, of each risk that lasts until an operator acts. */
  public static final String LASTING = " (waiting does not help)";

  /** The start of each warning about a past event. Such warnings are listed last. */
  public static final String RECENT = "within the last minute, ";

  /** The verdict on a ring. */
  public enum State {
    /** Any one node can be lost, with its disk, and all data stays available. */
    OK,
    /** All keys are available, but there is a problem or a risk. */
    DEGRADED,
    /** Some keys cannot be served. */
    UNAVAILABLE
  }

  /** Copies the lists. */
  public RingHealth {
    problems = List.copyOf(problems);
    risks = List.copyOf(risks);
    actions = List.copyOf(actions);
    warnings = List.copyOf(warnings);
  }

  /** Returns those of the risks that the ring may remove by itself, such as a missing copy. */
  public static List<String> passing(List<String> risks) {
    return risks.stream().filter(risk -> !risk.contains(LASTING)).toList();
  }

  /** Returns whether any one node can be lost now. */
  public boolean isOk() {
    return state == State.OK;
  }
}
