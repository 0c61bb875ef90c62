package io.kringle.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The rules that the settings of every feature follow. */
@Tag("long")
final class AllSettingsTest {
  @Test
  void eachSettingHasAVariableOfItsOwn() {
    assertThat(KnownSettings.read().names().stream().map(SettingsEnvironment::variable))
        .doesNotHaveDuplicates();
  }

  /** A setting that no code reads would be a promise without an effect. */
  @Test
  void everyNumericSettingAffectsConfiguration() {
    NodeConfig defaults = NodeConfig.defaults();
    for (String name : amounts()) {
      // How many of the seeds are expected has its own test: here there is none.
      if (name.equals("expect")) {
        continue;
      }
      boolean hasEffect =
          Stream.of("8", "11s", "0.2", "3000000")
              .flatMap(value -> read(name, value).stream())
              .anyMatch(config -> !config.equals(defaults));
      assertThat(hasEffect).as(name).isTrue();
    }
  }

  @Test
  void rejectsNegativeValuesAndNamesSetting() {
    for (String name : amounts()) {
      assertThatThrownBy(() -> NodeConfig.load(Optional.empty(), Map.of(name, "-1")))
          .as(name)
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining(name);
    }
  }

  /** The comment of a setting says the range in the words of the refusal, so that it stays true. */
  @Test
  void referenceConfCommentsStateValidatedRanges() {
    KnownSettings known = KnownSettings.read();
    for (String name : amounts()) {
      // Its range depends on the seeds.
      if (name.equals("expect")) {
        continue;
      }
      List<String> lines = known.defaults().getValue(name).origin().comments();
      String comment = String.join("", lines);

      assertThat(comment).as(name).contains(range(name));
    }
  }

  /** A size below zero is refused before its rule is asked; one that may be zero has no other. */
  private static String range(String name) {
    return Stream.of("-1", "0")
        .map(value -> catchThrowable(() -> NodeConfig.load(Optional.empty(), Map.of(name, value))))
        .filter(Objects::nonNull)
        .map(refusal -> Pattern.compile(" must be (.*), was ").matcher(refusal.getMessage()))
        .filter(Matcher::find)
        .map(rule -> rule.group(1).replaceFirst("^between (.*) and ", "$1 to "))
        .map(
            range -> range.replaceFirst("^0s to", "0 to").replaceAll("(\\d)(ms|s|h|d)\\b", "$1 $2"))
        .findFirst()
        .orElse("at least 0");
  }

  /** Empty if the value is refused. */
  private static Optional<NodeConfig> read(String name, String value) {
    try {
      return Optional.of(NodeConfig.load(Optional.empty(), Map.of(name, value)));
    } catch (IllegalArgumentException refused) {
      String inItsObject = name.substring(name.lastIndexOf('.') + 1);
      assertThat(refused).hasMessageContaining(inItsObject);
      return Optional.empty();
    }
  }

  /** Numbers, sizes and durations: all settings whose default begins with a digit. */
  private static List<String> amounts() {
    KnownSettings known = KnownSettings.read();
    List<String> amounts =
        known.names().stream()
            .filter(name -> !known.isList(name))
            .filter(name -> known.defaults().getString(name).matches("[0-9]+(\\.[0-9]+)?( ?\\w+)?"))
            .toList();
    assertThat(amounts).hasSizeGreaterThan(50);
    return amounts;
  }
}
