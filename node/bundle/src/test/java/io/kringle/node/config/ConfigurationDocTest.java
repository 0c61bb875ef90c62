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
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ArrayNode;

/**
 * The table in {@code docs/reference/configuration.md} lists the settings of {@code
 * reference.conf}, each with its default and its variable, and so does the metadata of the Spring
 * Boot starter. {@code -Dkringle.golden=write} regenerates both.
 */
class ConfigurationDocTest {
  private static final Path DOCUMENT = Checkout.root().resolve("docs/reference/configuration.md");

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

  @Test
  void theMetadataOfTheStarterListsEverySetting() throws IOException {
    Path folder =
        Checkout.root().resolve("gateways/spring-boot-starter/src/main/resources/META-INF");
    Path file = folder.resolve("spring-configuration-metadata.json");
    ObjectMapper json = new ObjectMapper();
    JsonNode metadata = json.readTree(folder.resolve("additional-" + file.getFileName()).toFile());
    for (SettingDescription setting : SettingDescription.all()) {
      assertThat(setting.description()).as("the comment of %s", setting.name()).isNotEmpty();
      ((ArrayNode) metadata.get("properties"))
          .addObject()
          .put("name", "kringle." + setting.name())
          .put("type", javaType(setting.type()))
          .put("description", setting.description())
          .putPOJO("defaultValue", springDefault(setting));
    }
    String expected = json.writerWithDefaultPrettyPrinter().writeValueAsString(metadata) + "\n";
    if ("write".equals(System.getProperty("kringle.golden"))) {
      Files.writeString(file, expected);
    }

    assertThat(file).as("regenerate with -Dkringle.golden=write").hasContent(expected);
  }

  private static String javaType(SettingDescription.Type type) {
    return switch (type) {
      case TEXT -> "java.lang.String";
      case BOOLEAN -> "java.lang.Boolean";
      case INTEGER -> "java.lang.Integer";
      case DECIMAL -> "java.lang.Double";
      case DURATION -> "java.time.Duration";
      case SIZE -> "org.springframework.util.unit.DataSize";
      case LIST -> "java.util.List<java.lang.String>";
    };
  }

  /** Returns the default of an embedded node, in Spring's notation. */
  private static Object springDefault(SettingDescription setting) {
    return setting.type() == SettingDescription.Type.SIZE
        ? setting.defaultValue().toString().replaceAll("[ i]", "")
        : Map.<String, Object>of("listen", "127.0.0.1:0", "http", "")
            .getOrDefault(setting.name(), setting.defaultValue());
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
