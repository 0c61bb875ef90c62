package io.kringle.workloads.transactions;

import static io.kringle.workloads.transactions.ListTransaction.Outcome.COMMITTED;
import static io.kringle.workloads.transactions.ListTransaction.Outcome.FAILED;
import static io.kringle.workloads.transactions.ListTransaction.Outcome.UNKNOWN;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.workloads.transactions.ListTransaction.Append;
import io.kringle.workloads.transactions.ListTransaction.Outcome;
import io.kringle.workloads.transactions.ListTransaction.Read;
import io.kringle.workloads.transactions.ListTransaction.Step;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ListCheckerTest {
  private static final int X = 0;
  private static final int Y = 1;

  private final List<ListTransaction> history = new ArrayList<>();

  /** Adds a transaction that overlaps with all others that were added in this way. */
  private void concurrent(Outcome outcome, Step... steps) {
    history.add(new ListTransaction(List.of(steps), outcome, history.size(), 100 + history.size()));
  }

  /** Adds a transaction that begins after all earlier ones have ended. */
  private void then(Outcome outcome, Step... steps) {
    long invoked = 200 + 2L * history.size();
    history.add(new ListTransaction(List.of(steps), outcome, invoked, invoked + 1));
  }

  private static Step read(int key, Integer... elements) {
    return new Read(key, List.of(elements));
  }

  private static Step append(int key, int element) {
    return new Append(key, element);
  }

  private String verdict() {
    return ListChecker.violation(history, false).orElse("valid");
  }

  private String finalVerdict() {
    return ListChecker.violation(history, true).orElse("valid");
  }

  @Test
  void acceptsConcurrentTransactionsInAnyOrder() {
    concurrent(COMMITTED, read(X, 1), append(X, 2), read(X, 1, 2), append(Y, 1));
    concurrent(COMMITTED, append(X, 1), read(Y));
    concurrent(COMMITTED, read(X), read(Y));
    concurrent(FAILED, append(X, 3), read(Y));
    then(COMMITTED, read(X, 1, 2), read(Y, 1));

    assertThat(finalVerdict()).isEqualTo("valid");
  }

  @Test
  void anUnknownOutcomeMayTakeEffectLateOrNever() {
    then(UNKNOWN, append(X, 1), append(Y, 1));
    then(UNKNOWN, append(X, 2));
    then(COMMITTED, read(X), read(Y));
    then(COMMITTED, read(X, 1), read(Y, 1));

    assertThat(finalVerdict()).isEqualTo("valid");
  }

  @Test
  void findsACycleOfWrites() {
    concurrent(COMMITTED, append(X, 1), append(Y, 1));
    concurrent(COMMITTED, append(X, 2), append(Y, 2));
    then(COMMITTED, read(X, 1, 2), read(Y, 2, 1));

    assertThat(verdict()).matches("dependency cycle: T. .* -ww-> T. .* -ww-> T.");
  }

  @Test
  void findsTransactionsThatHaveReadEachOther() {
    concurrent(COMMITTED, append(X, 1), read(Y, 1));
    concurrent(COMMITTED, append(Y, 1), read(X, 1));

    assertThat(verdict()).matches("dependency cycle: T. .* -wr-> T. .* -wr-> T.");
  }

  @Test
  void findsReadSkew() {
    concurrent(COMMITTED, append(X, 1), append(Y, 1));
    concurrent(COMMITTED, read(X), read(Y, 1));
    then(COMMITTED, read(X, 1));

    assertThat(verdict()).contains("-wr->", "-rw->");
  }

  @Test
  void findsWriteSkewEvenIfNoReadHasSeenTheWrites() {
    concurrent(COMMITTED, read(X), append(Y, 1));
    concurrent(COMMITTED, read(Y), append(X, 1));

    assertThat(verdict()).matches("dependency cycle: T. .* -rw-> T. .* -rw-> T.");
  }

  @Test
  void findsAStaleReadAcrossOtherTransactions() {
    then(COMMITTED, append(X, 1));
    then(UNKNOWN, append(Y, 1));
    then(COMMITTED, read(Y, 1));
    then(COMMITTED, read(X));

    assertThat(verdict()).contains("-realtime->", "-rw->");
  }

  @Test
  void findsAnAbortedRead() {
    concurrent(FAILED, append(X, 1));
    concurrent(COMMITTED, read(X, 1));

    assertThat(verdict()).startsWith("aborted read of T0");
  }

  @Test
  void findsAnIntermediateRead() {
    concurrent(COMMITTED, append(X, 1), append(X, 2));
    concurrent(COMMITTED, read(X, 1));

    assertThat(verdict()).startsWith("intermediate read of T0");
  }

  @Test
  void findsATransactionThatMissesItsOwnAppend() {
    concurrent(COMMITTED, append(X, 1), read(X));

    assertThat(verdict()).contains("does not end with the own appends [1]");
  }

  @Test
  void findsReadsThatDisagreeAboutTheOrder() {
    concurrent(COMMITTED, append(X, 1));
    concurrent(COMMITTED, append(X, 2));
    concurrent(COMMITTED, read(X, 1));
    concurrent(COMMITTED, read(X, 2));

    assertThat(verdict()).startsWith("incompatible order");
  }

  @Test
  void findsAnAppendThatWasAppliedTwice() {
    concurrent(COMMITTED, append(X, 1));
    concurrent(COMMITTED, read(X, 1, 1));

    assertThat(verdict()).startsWith("element 1 occurs more often than it was appended");
  }

  @Test
  void findsAnUnknownOutcomeThatIsHalfApplied() {
    concurrent(UNKNOWN, append(X, 1), append(Y, 1));
    then(COMMITTED, read(Y));
    then(COMMITTED, read(X, 1));

    assertThat(verdict()).isEqualTo("valid");
    assertThat(finalVerdict()).contains("is half applied: list 1 is finally []");
  }

  @Test
  void findsALostAppend() {
    concurrent(COMMITTED, append(X, 1));
    then(COMMITTED, read(X));

    assertThat(finalVerdict()).contains("is lost");
  }
}
