package io.kringle.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.common.Failure;
import io.kringle.common.FairShare;
import io.kringle.replication.context.ManualWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The budget of a leader, with sizes in percent of its limit. */
final class LeaderMemoryTest {
  private final ManualWorld world = new ManualWorld();
  private final LeaderMemory memory = new LeaderMemory(world);
  private final List<State> dropped = new ArrayList<>();
  private final List<State> unloaded = new ArrayList<>();

  private final class State implements LeaderMemory.MemoryUser {
    final LeaderMemory.Account account = memory.open(this);
    long required;
    long cached;
    boolean isPinned;

    @Override
    public long requiredBytes() {
      return required;
    }

    @Override
    public long cachedBytes() {
      return cached;
    }

    @Override
    public void dropCached() {
      cached = 0;
      dropped.add(this);
    }

    @Override
    public boolean canUnload() {
      return !isPinned;
    }

    @Override
    public void unload() {
      account.close();
      unloaded.add(this);
    }
  }

  private long percent(int share) {
    return memory.limitBytes() * share / 100;
  }

  private State state(int required, int cached) {
    State state = new State();
    state.required = percent(required);
    state.cached = percent(cached);
    state.account.touch();
    return state;
  }

  @Test
  void newDataIsRejectedFromTheLimitOn() {
    State state = state(99, 0);
    assertThat(state.account.refusal(FairShare.ANONYMOUS)).isEmpty();

    state.required = memory.limitBytes();
    assertThat(state.account.refusal(FairShare.ANONYMOUS).map(Failure::kind))
        .contains(Failure.Kind.OVERLOADED);
  }

  @Test
  void smallStatesGrowUpToAQuarterBeyondTheLimitButNewOnesDoNot() {
    State flood = state(120, 0);
    State small = state(0, 0);
    assertThat(small.account.refusal(FairShare.ANONYMOUS)).isPresent();
    small.required = 1_000;
    assertThat(small.account.refusal(FairShare.ANONYMOUS)).isEmpty();

    flood.required = percent(126);
    world.run(Duration.ofSeconds(1));

    assertThat(small.account.refusal(FairShare.ANONYMOUS)).isPresent();
  }

  @Test
  void aTokenIsRejectedAtItsShareAndNamedInTheWarning() {
    State flood = state(59, 0);
    flood.account.chargeTo("flood");
    assertThat(memory.warning()).isEmpty();
    assertThat(flood.account.refusal("flood")).isEmpty();

    flood.required = percent(76);

    assertThat(flood.account.refusal("flood")).isPresent();
    assertThat(state(0, 0).account.refusal("other")).isEmpty();
    assertThat(memory.warning().orElseThrow()).endsWith("the token flood holds the most, 76 %");

    flood.required = percent(10);
    flood.account.touch();
    assertThat(memory.warning()).isEmpty();
  }

  @Test
  void othersKeepAQuarterOfTheLimitWhenALeaderInheritsMoreOfOneToken() {
    state(140, 0).account.chargeTo("flood");
    State other = state(5, 0);
    assertThat(other.account.refusal("other")).isEmpty();

    other.required = percent(26);
    assertThat(other.account.refusal("other")).isPresent();
  }

  @Test
  void aClosedAccountCountsNoMore() {
    State state = state(50, 20);
    state.account.close();
    state.account.touch();

    assertThat(memory.requiredBytes()).isZero();
    assertThat(memory.cachedBytes()).isZero();
  }

  @Test
  void cachesAreDroppedLeastRecentlyUsedFirstInAStepOfTheirOwn() {
    State first = state(1, 35);
    State second = state(1, 35);
    first.account.touch();
    state(1, 35);
    assertThat(dropped).isEmpty();

    world.run(Duration.ZERO);

    assertThat(dropped).containsExactly(second);
  }

  @Test
  void cachesKeepHalfOfTheLimitHoweverMuchIsRequired() {
    State state = state(100, 49);
    world.run(Duration.ZERO);
    assertThat(dropped).isEmpty();

    state.cached = percent(51);
    state.account.touch();
    world.run(Duration.ZERO);
    assertThat(dropped).containsExactly(state);
  }

  @Test
  void loadingAStateDropsOnlyIdleStatesWithinTheStep() {
    List<String> shrunk = new ArrayList<>();
    memory.openCache(() -> shrunk.isEmpty() ? percent(60) : 0, () -> shrunk.add("cache")).touch();
    state(1, 30);
    State idle = state(0, 30);

    state(0, 0);
    assertThat(dropped).containsExactly(idle);
    assertThat(shrunk).isEmpty();

    state(1, 30);
    world.run(Duration.ZERO);
    assertThat(shrunk).containsExactly("cache");
  }

  @Test
  void theOldestStatesAreUnloadedAboveOneAndAHalfTimesTheLimit() {
    state(30, 0).isPinned = true;
    state(0, 0);
    State oldest = state(30, 0);
    state(40, 0);
    state(40, 0);
    world.run(Duration.ZERO);
    assertThat(unloaded).isEmpty();

    state(20, 0);
    world.run(Duration.ZERO);

    assertThat(unloaded).containsExactly(oldest);
  }

  @Test
  void pinnedStatesLeaveAQuarterOfTheLimitToTheOthers() {
    state(200, 0).isPinned = true;
    State oldest = state(15, 0);
    state(15, 0);
    state(15, 0);

    world.run(Duration.ZERO);

    assertThat(unloaded).containsExactly(oldest);
  }

  @Test
  void theOperatorIsWarnedFromEightyPercentOnOrWhileStatesTakeTurns() {
    State state = state(79, 0);
    assertThat(memory.warning()).isEmpty();
    memory.addUnloaded(2);
    assertThat(memory.warning().orElseThrow()).startsWith("2 collections do not fit");
    memory.addUnloaded(-2);

    state.required = percent(81) + 1;
    assertThat(memory.warning().orElseThrow()).startsWith("this node uses 81 %");
  }
}
