package io.kringle.node.spi;

import io.kringle.Finding;
import io.kringle.Health;
import io.kringle.RingHealth;
import java.util.ArrayList;
import java.util.List;

/**
 * Collects the problems that the protocols of a node contribute to its {@link Health}. Each line
 * ends with the code of its {@link Finding}. Used within one step.
 */
public final class HealthReport {
  private static final int MAX_SIMILAR = 15;

  private final List<String> problems = new ArrayList<>();
  private final List<String> risks = new ArrayList<>();
  private final List<String> actions = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();

  /** Reports that something does not work, or that data is lost. */
  public void problem(Finding finding, String text) {
    problems.add(finding.tag(text));
  }

  /**
   * Reports that the loss of one node may now lose data or make it unavailable. A layer that cannot
   * tell yet must report a risk too, because silence tells the operator to go on.
   */
  public void risk(Finding finding, String text) {
    risks.add(finding.tag(text));
  }

  /** Adds a risk that only an operator can remove, so that no procedure waits for its end. */
  public void lastingRisk(Finding finding, String text) {
    risk(finding, text + RingHealth.LASTING);
  }

  /**
   * Reports something that lasts until someone acts, but is no reason to postpone a restart. The
   * text should name the remedy.
   */
  public void action(Finding finding, String text) {
    actions.add(finding.tag(text));
  }

  /** Reports the first of many similar actions, counts the rest, and names their listing. */
  public void actions(Finding finding, List<String> texts, String command) {
    texts.stream().limit(MAX_SIMILAR).forEach(text -> action(finding, text));
    if (texts.size() > MAX_SIMILAR) {
      action(
          finding, "%d more of this kind: see '%s'".formatted(texts.size() - MAX_SIMILAR, command));
    }
  }

  /** Reports something that is worth knowing, but may need no action. */
  public void warning(Finding finding, String text) {
    warnings.add(finding.tag(text));
  }

  /** Adds the first of many similar warnings. */
  public void warnings(Finding finding, List<String> texts) {
    texts.stream().limit(MAX_SIMILAR).forEach(text -> warning(finding, text));
  }

  /** Returns whether a problem has been reported so far. */
  public boolean hasProblems() {
    return !problems.isEmpty();
  }

  /** Returns the health of a live node with these findings. */
  public Health toHealth(boolean isReady) {
    return new Health(true, isReady, problems, risks, actions, warnings);
  }
}
