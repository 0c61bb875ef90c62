package io.kringle.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.ring.Id;
import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Copies of requests are known in any order, within bounded memory. */
final class ReplayWindowTest {
  private final ReplayWindow window = new ReplayWindow();

  @Test
  void detectsDuplicatesLikeHashSet() {
    Random random = new Random(1);
    Set<ReplyCache.MessageKey> model = new HashSet<>();
    for (int i = 0; i < 20_000; i++) {
      Id origin = random.nextBoolean() ? Id.ZERO : Id.MAX;
      long request = random.nextInt(-3_000, 3_000);
      assertThat(window.add(origin, request))
          .isEqualTo(model.add(new ReplyCache.MessageKey(origin, request)));
    }
  }

  @Test
  void evictsOldestBlockWhenFull() {
    for (long block = 0; block <= ReplayWindow.MAX_BLOCKS; block++) {
      window.add(Id.ZERO, block * ReplayWindow.BLOCK);
    }
    assertThat(window.add(Id.ZERO, ReplayWindow.BLOCK)).isFalse();
    assertThat(window.add(Id.ZERO, 0)).isTrue();
  }
}
