package io.kringle.leases.messages;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.leases.messages.LeaseItem.TokenCounter;
import io.kringle.replication.Epochs;
import io.kringle.replication.LeaderTerm;
import io.kringle.spi.RestorePlan;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The fencing tokens of a shard whose suspended collection an operator has deleted. */
final class TokenCounterTest {
  private static final Instant RESTORED = Instant.parse("2027-01-01T00:00:00Z");

  private static RestorePlan restoreAt(Instant time) {
    return RestorePlan.at(time, RESTORED, new RestorePlan(1, 0, 0));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void tokensOfARestoredRingRiseButStayBelowTheNextRestore(boolean isCounterReadable) {
    RestorePlan plan = restoreAt(RESTORED);
    Epochs restored = new Epochs(plan.versionBase(), plan.recoveries());
    LeaderTerm term = new LeaderTerm(1, 1, plan.recoveries(), restored, 0);
    TokenCounter before = TokenCounter.INITIAL.in(term).recovered().next();

    TokenCounter after =
        TokenCounter.afterLoss(
                Optional.of(before).filter(_ -> isCounterReadable), term, RESTORED.plusSeconds(60))
            .in(term);

    assertThat(after.isRecovering()).isTrue();
    assertThat(after.last())
        .isStrictlyBetween(before.last(), restoreAt(RESTORED.plusSeconds(61)).versionBase());
  }
}
