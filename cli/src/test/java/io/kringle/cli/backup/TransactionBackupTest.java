package io.kringle.cli.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.CommitResult;
import io.kringle.Kringle;
import io.kringle.KringleStore;
import io.kringle.StoreEntry;
import io.kringle.StoreWrite;
import io.kringle.WriteCondition;
import io.kringle.spi.BackupService;
import io.kringle.testing.SimulatedRing;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Backs up the accounts of a bank during transfers, and expects their total after a restore. */
@Tag("long")
final class TransactionBackupTest {
  private static final List<String> ACCOUNTS =
      IntStream.range(0, 24).mapToObj(i -> "account/" + i).toList();
  private static final int BALANCE = 100;
  private static final int TELLERS = 4;

  private final SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(4).seed(1).start();
  private final SimulatedEndpoint endpoint = new SimulatedEndpoint(ring);
  private final Random random = new Random(1);
  private Duration rest = Duration.ofMillis(100);

  @AfterEach
  void checkInvariants() {
    ring.close();
  }

  private void openBank() {
    ACCOUNTS.forEach(account -> ring.node(0).store().put(account, "" + BALANCE).await());
    IntStream.range(0, TELLERS).forEach(teller -> keepTransferring(ring.node(0)));
    ring.run(Duration.ofSeconds(1));
  }

  private void keepTransferring(Kringle node) {
    int from = random.nextInt(ACCOUNTS.size());
    int to = (from + 1 + random.nextInt(ACCOUNTS.size() - 1)) % ACCOUNTS.size();
    KringleStore store = node.store();
    var _ =
        store
            .commit(Map.of(), List.of(), List.of(ACCOUNTS.get(from), ACCOUNTS.get(to)))
            .thenCompose(read -> transfer(store, read.reads().get(0), read.reads().get(1)))
            .whenComplete((done, failed) -> node.clock().after(rest, () -> keepTransferring(node)));
  }

  private static CompletionStage<CommitResult> transfer(
      KringleStore store, StoreEntry from, StoreEntry to) {
    return store.commit(
        Map.of(
            from.key(),
            WriteCondition.version(from.version()),
            to.key(),
            WriteCondition.version(to.version())),
        List.of(add(from, -1), add(to, 1)));
  }

  private static StoreWrite add(StoreEntry account, int amount) {
    return StoreWrite.put(account.key(), String.valueOf(balance(account) + amount).getBytes(UTF_8));
  }

  private static int balance(StoreEntry account) {
    return Integer.parseInt(account.text().orElseThrow());
  }

  private static List<Integer> restoredBalances(byte[] file) throws IOException {
    assertThat(SimulatedEndpoint.verify(file).contents().counts().records())
        .isEqualTo(ACCOUNTS.size());
    try (SimulatedRing<Kringle> other = SimulatedRing.builder().nodes(1).start()) {
      new SimulatedEndpoint(other).restore(file);
      List<Integer> balances =
          ACCOUNTS.stream().map(key -> balance(other.node(0).store().get(key).await())).toList();
      assertThat(balances.stream().mapToInt(Integer::intValue).sum())
          .isEqualTo(ACCOUNTS.size() * BALANCE);
      return balances;
    }
  }

  @Test
  void theTotalIsConstantWhileArcsSplitMergeAndChangeLeaders() throws IOException {
    openBank();
    endpoint.afterRead = page -> ring.run(Duration.ofMillis(200));
    List<Runnable> changes =
        List.of(
            ring::add,
            () -> ring.crash(1),
            () -> ring.restart(1),
            () -> {
              var _ = ring.leave(2);
            });
    List<List<Integer>> backups = new ArrayList<>();

    for (Runnable change : changes) {
      change.run();
      for (int i = 0; i < 3; i++) {
        backups.add(restoredBalances(endpoint.backup()));
      }
    }

    assertThat(backups).doesNotHaveDuplicates();
    assertThat(ring.isUp(2)).as("the node that was to leave").isFalse();
  }

  @Test
  void theWholeBackupStartsAgainIfTheHolderOfASnapshotDies() throws IOException {
    openBank();
    rest = Duration.ofSeconds(1);
    List<BackupService.Page> pages = new ArrayList<>();
    endpoint.afterRead =
        page -> {
          pages.add(page);
          if (pages.size() == 1) {
            ring.crash(1);
            ring.crash(2);
            ring.restart(1);
            ring.restart(2);
          }
        };

    restoredBalances(endpoint.backup());

    assertThat(pages.get(0).last()).as("a finished section is void").isTrue();
    assertThat(pages.stream().map(BackupService.Page::cut).distinct())
        .hasSize(2)
        .allMatch(Optional::isPresent);
  }
}
