package io.kringle.workloads.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.workloads.transactions.ListTransaction.Append;
import io.kringle.workloads.transactions.ListTransaction.Outcome;
import io.kringle.workloads.transactions.ListTransaction.Read;
import io.kringle.workloads.transactions.ListTransaction.Step;
import java.util.List;
import org.junit.jupiter.api.Test;

class ElleHistoryTest {
  @Test
  void aProcessHasOneCallAtATimeAndNoneAfterAnUnknownOutcome() {
    List<Step> steps = List.of(new Append(0, 2), new Read(0, List.of(1, 2)));
    List<ListTransaction> history =
        List.of(
            new ListTransaction(List.of(new Append(0, 1)), Outcome.UNKNOWN, 0, 2),
            new ListTransaction(steps, Outcome.COMMITTED, 1, 3),
            new ListTransaction(List.of(new Read(1, List.of())), Outcome.FAILED, 4, 5));

    assertThat(new ElleHistory(0, history).lines(0))
        .containsExactly(
            "{:index 0 :time 0 :type :invoke :process 0 :f :txn :value [[:append 0 1]]}",
            "{:index 1 :time 1 :type :invoke :process 1 :f :txn :value [[:append 0 2] [:r 0 nil]]}",
            "{:index 2 :time 2 :type :info :process 0 :f :txn :value [[:append 0 1]]}",
            "{:index 3 :time 3 :type :ok :process 1 :f :txn :value [[:append 0 2] [:r 0 [1 2]]]}",
            "{:index 4 :time 4 :type :invoke :process 1 :f :txn :value [[:r 1 nil]]}",
            "{:index 5 :time 5 :type :fail :process 1 :f :txn :value [[:r 1 nil]]}");
  }

  @Test
  void anotherSeedContinuesTheFileWithItsOwnKeysAndProcesses() {
    ListTransaction unanswered =
        new ListTransaction(List.of(new Append(3, 1)), Outcome.UNKNOWN, 0, ListTransaction.NEVER);

    assertThat(new ElleHistory(2, List.of(unanswered)).lines(6))
        .endsWith(
            "{:index 7 :time 7 :type :info :process 2000000 :f :txn :value [[:append 2000003 1]]}");
  }
}
