package io.kringle.tasks.protocol.partition;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the index with a map of all deadlines. */
final class DeadlineIndexTest {
  private static final int PAGE_SIZE = 4;

  private final DeadlineIndex index = new DeadlineIndex();
  private final NavigableMap<String, Long> tasks = new TreeMap<>();

  @ParameterizedTest(name = "{0} tenants")
  @ValueSource(ints = {1, 20, 5_000})
  void scansFindEveryTaskAtItsDeadlineWithinABoundedIndex(int tenants) {
    SplittableRandom random = new SplittableRandom(tenants);
    for (long now = 0; now < 40; now++) {
      for (int i = 0; now < 10 && i < 1_000; i++) {
        String key = "t%09x%020x".formatted(random.nextInt(tenants), random.nextInt(1 << 30));
        long deadline = now + random.nextInt(30);
        tasks.put(key, deadline);
        index.add(key, deadline);
      }
      for (var due = due(now); due.isPresent(); due = due(now)) {
        scan(due.get(), now);
      }
      long time = now;
      assertThat(tasks.values()).allMatch(deadline -> deadline > time);
      assertThat(index.heapBytes()).isLessThan(256 * DeadlineIndex.MAX_RANGES);
    }
    assertThat(index.next()).isEmpty();
  }

  private Optional<DeadlineIndex.Range> due(long now) {
    return index.next().filter(range -> range.deadline() <= now);
  }

  private void scan(DeadlineIndex.Range range, long now) {
    List<String> page =
        new ArrayList<>(tasks.tailMap(range.first()).keySet().stream().limit(PAGE_SIZE).toList());
    index.scanned(range, page.size() < PAGE_SIZE ? "~" : page.getLast() + "0", now);
    page.removeIf(key -> tasks.get(key) <= now && tasks.remove(key) != null);
    page.stream()
        .map(tasks::get)
        .min(Long::compare)
        .ifPresent(soonest -> index.add(page.getFirst(), page.getLast(), soonest));
  }
}
