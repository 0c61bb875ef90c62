package io.kringle.properties;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.lifecycle.AfterContainer;

final class BuildSeedTest {
  private static final List<Long> first = new ArrayList<>();
  private static final List<Long> second = new ArrayList<>();

  @Property(tries = 10)
  void drawsNumbers(@ForAll Random random) {
    first.add(random.nextLong());
  }

  @Property(tries = 10)
  void drawsTheSameNumbersAgain(@ForAll Random random) {
    second.add(random.nextLong());
  }

  @AfterContainer
  static void bothPropertiesHadOneSeed() {
    assertThat(first).hasSize(10).doesNotHaveDuplicates().isEqualTo(second);
  }
}
