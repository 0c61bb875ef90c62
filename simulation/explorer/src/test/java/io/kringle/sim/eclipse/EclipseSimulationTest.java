package io.kringle.sim.eclipse;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A quarter of a small ring is hostile: what docs/internals/security.md says of large ones. */
@Tag("long")
class EclipseSimulationTest {
  private static final int LOOKUPS = 300;

  private static EclipseOutcome run(
      AttackerIdStrategy ids, AttackStrategy conduct, boolean isDefended) throws IOException {
    EclipsePlan plan =
        new EclipsePlan(200, 0.25, ids, conduct, 0, LOOKUPS, Optional.empty(), 1, Optional.empty());
    return run(plan, isDefended);
  }

  private static EclipseOutcome run(EclipsePlan plan, boolean isDefended) throws IOException {
    EclipseSimulation simulation = new EclipseSimulation(plan, isDefended);
    simulation.form(joined -> {});
    simulation.lookUp(begun -> {});
    return simulation.outcome();
  }

  @Test
  void plainRoutingLosesManyLookupsUnderAttack() throws IOException {
    EclipseOutcome outcome = run(AttackerIdStrategy.ADMITTED, AttackStrategy.MISROUTE, false);
    assertThat(outcome.honest().begun()).isEqualTo(LOOKUPS);
    assertThat(outcome.honest().share()).isLessThan(0.9);
  }

  @Test
  void secureRoutingDeliversAllLookupsUnderAttack() throws IOException {
    EclipseOutcome outcome = run(AttackerIdStrategy.ADMITTED, AttackStrategy.MIXED, true);
    assertThat(outcome.honest().begun()).isEqualTo(LOOKUPS);
    assertThat(outcome.honest().reached()).isEqualTo(LOOKUPS);
  }

  /**
   * Ids have cost work there, the addresses are signed, and hostile nodes come from few networks.
   */
  @Test
  void publicRingAdmitsNewcomersAndDeliversLookupsUnderAttack() throws IOException {
    EclipsePlan plan =
        new EclipsePlan(
            60,
            0.25,
            AttackerIdStrategy.CHOSEN,
            AttackStrategy.MISROUTE,
            5,
            100,
            Optional.of(new PublicRingParameters(5, 3)),
            1,
            Optional.empty());
    EclipseOutcome defended = run(plan, true);
    assertThat(defended.newcomers().atHome()).isEqualTo(5);
    assertThat(defended.newcomers().lookups().share()).isEqualTo(1);
    assertThat(defended.honest().share()).isEqualTo(1);
    assertThat(defended.crowded().share()).isEqualTo(1);
    assertThat(defended.crowded().ownedByHostile()).isBetween(0.6, 0.95);
  }

  /** No search helps there: the hostile nodes do own the key. Other keys are safe. */
  @Test
  void attackersThatChooseIdsCaptureOnlyTargetedKey() throws IOException {
    EclipseOutcome outcome = run(AttackerIdStrategy.CHOSEN, AttackStrategy.MISROUTE, true);
    assertThat(outcome.crowded().begun()).isEqualTo(LOOKUPS / 10);
    assertThat(outcome.crowded().reached()).isZero();
    assertThat(outcome.honest().reached()).isEqualTo(outcome.honest().begun());
  }
}
