package io.kringle.bench.report;

import static io.kringle.bench.report.Contender.ETCD;
import static io.kringle.bench.report.Contender.KRINGLE_FSYNC;
import static io.kringle.bench.report.Contender.REDIS_ALWAYS;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class TurnsTest {
  private static final List<Contender> SYSTEMS = List.of(KRINGLE_FSYNC, ETCD, REDIS_ALWAYS);

  @Test
  void allSystemsRunAWorkloadBeforeTheNextAndEachRoundHasAnotherFirst()
      throws InterruptedException {
    List<String> order = new ArrayList<>();
    Turns.Runner runner =
        (system, workload, round) -> {
          order.add(workload + system.name().charAt(0));
          return Map.of();
        };

    new Turns(SYSTEMS, runner).run(List.of("a", "b"), 1, 3);

    assertThat(String.join(" ", order))
        .isEqualTo("aK aE aR bK bE bR aE aR aK bE bR bK aR aK aE bR bK bE");
  }

  @Test
  void theWarmUpCountsOnlyForFailedOperations() throws InterruptedException {
    Turns.Runner runner =
        (system, workload, round) -> Map.of("rate", 10.0 * round, Turns.FAILURES, 1.0);

    assertThat(new Turns(List.of(ETCD), runner).run(List.of("get"), Turns.WARM_UP, 2))
        .hasSize(2)
        .containsEntry(new Turns.Key(ETCD, "get", "rate"), new Figure(List.of(10.0, 20.0)))
        .containsEntry(new Turns.Key(ETCD, "get", Turns.FAILURES), new Figure(List.of(3.0)));
  }

  @Test
  void aSystemThatFailsLosesItsIncompleteFiguresAndTheOthersContinue() throws InterruptedException {
    List<Integer> roundsOfEtcd = new ArrayList<>();
    Turns.Runner runner =
        (system, workload, round) -> {
          if (system == ETCD) {
            roundsOfEtcd.add(round);
            if (round == 2) {
              throw new IOException("exited");
            }
          }
          return Map.of("rate", (double) round);
        };
    Turns turns = new Turns(SYSTEMS, runner);

    Map<Turns.Key, Figure> figures = turns.run(List.of("get"), 1, 3);

    assertThat(figures.keySet())
        .map(Turns.Key::system)
        .containsExactly(KRINGLE_FSYNC, REDIS_ALWAYS);
    assertThat(figures.values()).containsOnly(new Figure(List.of(1.0, 2.0, 3.0)));
    assertThat(roundsOfEtcd).containsExactly(1, 2);
    assertThat(turns.failed()).containsOnlyKeys(ETCD);
  }
}
