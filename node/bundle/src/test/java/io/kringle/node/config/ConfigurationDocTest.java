package io.kringle.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigValueType;
import io.kringle.testkit.Checkout;
import io.kringle.testkit.GeneratedTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * The table in {@code docs/configuration.md} lists the settings of {@code reference.conf}, each
 * with its default and its variable. {@code -Dkringle.golden=write} writes it anew.
 */
class ConfigurationDocTest {
  private static final Path DOCUMENT = Checkout.root().resolve("docs/configuration.md");

  private static List<String> expected() {
    KnownSettings known = KnownSettings.read();
    List<String> rows =
        new ArrayList<>(List.of("| setting | default | variable |", "|---|---|---|"));
    for (String name : known.names()) {
      var value = known.defaults().getValue(name);
      String shown =
          value.valueType() == ConfigValueType.STRING
              ? (String) value.unwrapped()
              : value.render(ConfigRenderOptions.concise());
      rows.add(
          "| `%s` | %s | `%s` |"
              .formatted(
                  name,
                  shown.isEmpty() ? "" : "`" + shown + "`",
                  SettingsEnvironment.variable(name)));
    }
    return rows;
  }

  @Test
  void theTableListsEverySetting() throws IOException {
    List<String> expected = expected();

    assertThat(GeneratedTable.read(DOCUMENT, expected)).isEqualTo(expected);
  }

  /** The document shows what the precedence is by an example; it says what the code does. */
  @Test
  void theNamesInTheExamplesExist() throws IOException {
    KnownSettings known = KnownSettings.read();
    List<String> unknown = new ArrayList<>();
    for (String line : Files.readAllLines(DOCUMENT)) {
      Optional.of(line)
          .filter(text -> text.startsWith("kringle."))
          .map(text -> text.substring("kringle.".length(), text.indexOf(" = ")))
          .filter(name -> !known.contains(name))
          .ifPresent(unknown::add);
    }
    assertThat(unknown).isEmpty();
  }
}
