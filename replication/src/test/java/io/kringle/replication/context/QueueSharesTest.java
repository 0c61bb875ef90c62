package io.kringle.replication.context;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.common.FairShare;
import java.util.ArrayDeque;
import java.util.Deque;
import org.junit.jupiter.api.Test;

final class QueueSharesTest {
  private static final int MAX = 800;

  private final QueueShares shares = new QueueShares(MAX, Long.MAX_VALUE);
  private final Deque<String> queue = new ArrayDeque<>();
  private int lookups;

  private boolean offer(String token, int items) {
    String payer =
        shares.payer(
            items,
            () -> {
              lookups++;
              return token;
            });
    boolean admits = shares.admits(payer, items);
    for (int i = 0; admits && i < items; i++) {
      shares.add(payer, 0);
      queue.add(payer);
    }
    return admits;
  }

  private void flood(String token) {
    for (int i = 0; i < 2 * MAX; i++) {
      offer(token, 1);
    }
  }

  @Test
  void noTokenIsLookedUpUntilTheQueueIsHalfFull() {
    for (int i = 0; i < MAX / 2; i++) {
      offer("token", 1);
    }

    assertThat(lookups).isZero();
  }

  @Test
  void aBurstTakesSevenEighthsAndALastingFloodThreeQuarters() {
    flood("greedy");
    assertThat(queue).hasSize(MAX * 7 / 8);

    for (int i = 0; i < MAX; i++) {
      shares.remove(queue.remove(), 0);
      offer("greedy", 1);
    }
    assertThat(queue).hasSize(MAX * 3 / 4);
    assertThat(offer("modest", 1)).isTrue();
  }

  @Test
  void aBatchAsLargeAsTheQueueIsAdmittedAndKeepsNobodyElseOut() {
    assertThat(offer("greedy", MAX)).isTrue();

    assertThat(offer("greedy", 1)).isFalse();
    assertThat(offer("modest", 1)).isTrue();
  }

  @Test
  void callersWithoutATokenFillTheQueue() {
    flood(FairShare.ANONYMOUS);

    assertThat(queue).hasSize(MAX);
    assertThat(offer("modest", 1)).isFalse();
  }
}
