package io.kringle.cli.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.node.files.SecretFile;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NodeTargetTest {
  private static final URI A = URI.create("https://a:7070");
  private static final URI B = URI.create("https://b:7070");
  private static final Map<String, String> OTHER_RING =
      Map.of("KRINGLE_NODE", "https://x:1", "KRINGLE_CA", "x.crt", "KRINGLE_TOKEN", "of-x");
  private static final NodeTarget.Options NONE =
      new NodeTarget.Options(
          Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());

  @TempDir Path directory;
  private Path profile;

  @BeforeEach
  void writeProfile() throws IOException {
    SecretFile.create(directory.resolve("token"), "of-profile");
    profile =
        Files.writeString(
            directory.resolve("profile"),
            "node = " + A + "," + B + "\nca = ring.crt\ntoken-file = token\n");
  }

  private NodeTarget withProfile(Optional<String> nodes, Optional<String> token) {
    return NodeTarget.of(
        new NodeTarget.Options(nodes, Optional.empty(), token, Optional.of(profile)), OTHER_RING);
  }

  @Test
  void anAddressWithoutASchemeUsesHttpsIfThereIsAnAuthority() {
    assertThat(NodeTarget.of(NONE, Map.of("KRINGLE_NODE", "a:7070", "KRINGLE_CA", "x.crt")).nodes())
        .containsExactly(A);
    assertThat(withProfile(Optional.of("x:1"), Optional.of("of-x")).nodes())
        .containsExactly(URI.create("https://x:1"));
    assertThat(NodeTarget.of(NONE, Map.of("KRINGLE_NODE", "a:7070")).nodes())
        .containsExactly(URI.create("http://a:7070"));
  }

  @Test
  void variablesNameAddressAuthorityAndToken() {
    NodeTarget target = NodeTarget.of(NONE, OTHER_RING);

    assertThat(target.nodes()).containsExactly(URI.create("https://x:1"));
    assertThat(target.ca()).contains(Path.of("x.crt"));
    assertThat(target.token()).contains("of-x");
  }

  @Test
  void aProfileReplacesAllVariables() throws IOException {
    NodeTarget target = withProfile(Optional.empty(), Optional.empty());

    assertThat(target.nodes()).containsExactly(A, B);
    assertThat(target.ca()).contains(directory.toRealPath().resolve("ring.crt"));
    assertThat(target.token()).contains("of-profile");
    assertThat(NodeTarget.of(NONE, Map.of("KRINGLE_PROFILE", profile.toString())))
        .isEqualTo(target);
  }

  @ParameterizedTest
  @ValueSource(strings = {"b", "B:7070", "https://b:7070"})
  void theNodeOptionSelectsANodeOfTheProfile(String address) {
    assertThat(withProfile(Optional.of(address), Optional.empty()).nodes()).containsExactly(B);
  }

  @ParameterizedTest
  @ValueSource(strings = {"https://x:7070", "http://a:7070", "a:7071", "a,x", "https://a:7070@x"})
  void theTokenOfAProfileGoesToNoOtherAddress(String address) {
    assertThatThrownBy(() -> withProfile(Optional.of(address), Optional.empty()))
        .hasMessageContaining("is only for");
    assertThat(withProfile(Optional.of(address), Optional.of("own")).token()).contains("own");
  }

  @ParameterizedTest
  @ValueSource(strings = {"KRINGLE_NODE", "KRINGLE_CA", "KRINGLE_TOKEN"})
  void theProfileVariableDoesNotMixWithOtherVariables(String other) {
    Map<String, String> both = Map.of("KRINGLE_PROFILE", profile.toString(), other, "x");

    assertThatThrownBy(() -> NodeTarget.of(NONE, both)).hasMessageContaining("unset one");
  }

  @Test
  void aProfileMayHaveBeenSavedOnWindows() throws IOException {
    Profile before = Profile.read(profile);

    Files.writeString(profile, "\uFEFF" + Files.readString(profile).replace("\n", "\r\n"));

    assertThat(Profile.read(profile)).isEqualTo(before);
  }

  @Test
  void aTokenFileThatIsMistakenForAProfileIsNotQuoted() {
    assertThatThrownBy(() -> Profile.read(directory.resolve("token")))
        .hasMessageContaining("is not a profile")
        .hasMessageNotContaining("of-profile");
  }
}
