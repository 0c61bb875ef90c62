package io.kringle.common;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class BoundedMapTest {
  private static BoundedMap<String, Integer> withAAndB(BoundedMap<String, Integer> map) {
    map.put("a", 1);
    map.put("b", 2);
    return map;
  }

  @Test
  void putOfExistingKeyKeepsEvictionOrder() {
    BoundedMap<String, Integer> map = withAAndB(new BoundedMap<>(2));
    map.put("a", 3);
    map.computeIfAbsent("c", key -> 4);

    assertThat(map.keySet()).containsExactly("b", "c");
  }

  @Test
  void putNewestMovesKeyToEndOfEvictionOrder() {
    BoundedMap<String, Integer> map = withAAndB(new BoundedMap<>(2));
    map.putNewest("a", 3);
    map.put("c", 4);

    assertThat(map.keySet()).containsExactly("a", "c");
  }

  @Test
  void aReadRenewsAKeyOfAnLruMap() {
    BoundedMap<String, Integer> map = withAAndB(BoundedMap.lru(2));
    assertThat(map.find("a")).contains(1);
    map.put("c", 3);

    assertThat(map.keySet()).containsExactly("a", "c");
  }

  @Test
  void aSetEvictsItsOldestElement() {
    Set<String> set = BoundedMap.newSet(2);
    set.addAll(List.of("a", "b", "a", "c"));

    assertThat(set).containsExactly("b", "c");
  }
}
