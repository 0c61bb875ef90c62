package io.kringle.sim.eclipse;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.sim.Report;
import io.kringle.testkit.TestSize;
import java.io.IOException;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A quarter of a small ring is hostile: what docs/internals/security.md says of large ones. */
@Tag("long")
class EclipseSimulationTest {
  private static final int NODES = 200;

  /** Secure routing is expensive. Plain routing loses 6 % of the lookups at the small size. */
  private static final int DEFENDED_NODES = TestSize.of(100, NODES);

  private static final int LOOKUPS = 300;

  private static Report run(AttackerIdStrategy ids, AttackStrategy conduct, boolean isDefended)
      throws IOException {
    EclipsePlan plan =
        new EclipsePlan(
            isDefended ? DEFENDED_NODES : NODES,
            0.25,
            ids,
            conduct,
            0,
            LOOKUPS,
            Optional.empty(),
            1,
            Optional.empty());
    return run(plan, isDefended);
  }

  private static Report run(EclipsePlan plan, boolean isDefended) throws IOException {
    EclipseSimulation simulation = new EclipseSimulation(plan, isDefended);
    simulation.form(joined -> {});
    simulation.lookUp(begun -> {});
    return simulation.describe();
  }

  @Test
  void plainRoutingLosesManyLookupsUnderAttack() throws IOException {
    Report outcome = run(AttackerIdStrategy.ADMITTED, AttackStrategy.MISROUTE, false);
    assertThat(outcome.number("lookups")).isEqualTo(LOOKUPS);
    assertThat(outcome.number("reached")).isLessThan(0.9 * LOOKUPS);
  }

  @Test
  void secureRoutingDeliversAllLookupsUnderAttack() throws IOException {
    Report outcome = run(AttackerIdStrategy.ADMITTED, AttackStrategy.MIXED, true);
    assertThat(outcome.number("lookups")).isEqualTo(LOOKUPS);
    assertThat(outcome.number("reached")).isEqualTo(LOOKUPS);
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
    Report defended = run(plan, true);
    assertThat(defended.number("newcomers_at_home")).isEqualTo(5);
    assertThat(defended.number("newcomers_reached"))
        .isEqualTo(defended.number("newcomers_lookups"));
    assertThat(defended.number("reached")).isEqualTo(defended.number("lookups"));
    assertThat(defended.number("crowded_reached")).isEqualTo(defended.number("crowded_lookups"));
    assertThat(defended.number("crowded_owned_by_hostile")).isBetween(0.6, 0.95);
  }

  /** No search helps there: the hostile nodes do own the key. Other keys are safe. */
  @Test
  void attackersThatChooseIdsCaptureOnlyTargetedKey() throws IOException {
    Report outcome = run(AttackerIdStrategy.CHOSEN, AttackStrategy.MISROUTE, true);
    assertThat(outcome.number("crowded_lookups")).isEqualTo(LOOKUPS / 10.0);
    assertThat(outcome.number("crowded_reached")).isZero();
    assertThat(outcome.number("reached")).isEqualTo(outcome.number("lookups"));
  }
}
