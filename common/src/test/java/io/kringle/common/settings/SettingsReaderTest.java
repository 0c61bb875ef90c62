package io.kringle.common.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.kringle.common.SettingRules;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Public, like its records, because the reader calls only public constructors. */
public final class SettingsReaderTest {
  public record Limits(int maxValueBytes, int retries) {
    public Limits {
      SettingRules.requirePositive("retries", retries);
    }
  }

  public record Settings(
      Duration readLease, Optional<String> zone, List<String> tags, Limits limits) {}

  private static final Settings DEFAULTS =
      new Settings(Duration.ZERO, Optional.of("a"), List.of(), new Limits(1, 7));

  private static Settings read(String settings) {
    return new SettingsReader(ConfigFactory.parseString("store { " + settings + " }"))
        .read("store.", DEFAULTS);
  }

  @Test
  void componentsAreReadByNameAndAbsentOnesKeepTheirDefaults() {
    assertThat(read("read-lease = 2s, zone = \"\", tags = [gpu], limits.max-value = 2 KiB"))
        .isEqualTo(
            new Settings(
                Duration.ofSeconds(2), Optional.empty(), List.of("gpu"), new Limits(2048, 7)));
  }

  @Test
  void aSizeBeyondAnIntIsCapped() {
    assertThat(read("limits.max-value = 8 GiB").limits().maxValueBytes())
        .isEqualTo(Integer.MAX_VALUE);
  }

  @Test
  void anInvalidValueIsRefusedWithTheFullNameOfItsSetting() {
    assertThatThrownBy(() -> read("limits.retries = 0"))
        .hasMessage("kringle.store.limits.retries must be at least 1, was 0");
  }

  public record Scalars(double share, boolean enabled, String name, long cacheBytes) {}

  @Test
  void scalarsAreReadWithTheTypeOfTheirComponent() {
    SettingsReader reader =
        new SettingsReader(
            ConfigFactory.parseString("share = 0.5, enabled = on, name = a, cache = 8 GiB"));

    assertThat(reader.read("", Scalars.class)).isEqualTo(new Scalars(0.5, true, "a", 8L << 30));
  }

  @Test
  void aComponentWithoutSettingOrDefaultIsNamed() {
    assertThatThrownBy(() -> new SettingsReader(ConfigFactory.empty()).read("", Scalars.class))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageEndingWith("Scalars.share");
  }

  @Test
  void componentsThatAreNotSettingsTakeTheGivenValuesInOrder() {
    assertThat(SettingsReader.defaults("absent.", Limits.class, 1, 2)).isEqualTo(new Limits(1, 2));
  }
}
