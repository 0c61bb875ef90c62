package io.kringle.node.spi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class SettingsTest {
  private static final Optional<String> NONE = Optional.empty();

  private record Port(int number) {}

  private record Host(String name) {}

  private static MemberSettings tagged(List<String> tags) {
    return new MemberSettings(NONE, tags, NONE);
  }

  @Test
  void aMemberHasAtMost32DistinctTagsInOrder() {
    List<String> tags = IntStream.range(0, 33).mapToObj(i -> "t" + i).toList();

    assertThat(tagged(List.of("b", "a", "b")).tags()).containsExactly("a", "b");
    assertThat(tagged(tags.subList(0, 32)).tags()).hasSize(32);
    assertThatThrownBy(() -> tagged(tags)).hasMessage("tags must be at most 32, was 33");
  }

  @Test
  void theNameZoneAndTagsOfAMemberAreWords() {
    assertThatThrownBy(() -> new MemberSettings(Optional.of("a b"), List.of(), NONE))
        .hasMessageStartingWith("name must have");
    assertThatThrownBy(() -> new MemberSettings(NONE, List.of(), Optional.of("a b")))
        .hasMessageStartingWith("zone must have");
    assertThatThrownBy(() -> tagged(List.of("a b"))).hasMessageStartingWith("tags must each have");
  }

  @Test
  void featureSettingsAreFoundAndReplacedByType() {
    FeatureSettings settings =
        new FeatureSettings(List.of(new Host("a"), new Port(1))).with(new Port(2));

    assertThat(settings.all()).containsExactly(new Host("a"), new Port(2));
    assertThat(settings.get(Port.class).number()).isEqualTo(2);
    assertThatThrownBy(() -> settings.get(String.class))
        .hasMessageStartingWith("no feature provides java.lang.String");
  }
}
