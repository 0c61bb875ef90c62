package io.kringle.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.Kringle;
import io.kringle.common.io.HomePaths;
import io.kringle.node.process.NodeBuilder;
import io.kringle.ring.Endpoint;
import io.kringle.testkit.Await;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class NodeSettingsTest {
  @TempDir Path temporary;

  private Path write(String name, String hocon) throws IOException {
    return Files.writeString(temporary.resolve(name), hocon);
  }

  private static NodeSettings read(
      Map<String, ?> explicit,
      Map<String, String> environment,
      Optional<Path> file,
      Map<String, ?> defaults) {
    return NodeSettings.read(
        new NodeSettings.Sources("the command line", explicit, environment, file, defaults));
  }

  private static NodeSettings read(Path file) {
    return read(Map.of(), Map.of(), Optional.of(file), Map.of());
  }

  private static NodeSettings read(Map<String, String> environment) {
    return read(Map.of(), environment, Optional.empty(), Map.of());
  }

  private static String line(NodeSettings settings, String name) {
    return settings.lines().stream()
        .filter(line -> line.startsWith("kringle." + name + " = "))
        .findFirst()
        .orElseThrow();
  }

  @Test
  void tildeInAnyPathIsTheHomeDirectory() throws IOException {
    NodeConfig config =
        read(write("a.conf", "kringle { data = \"~/x\", leave-marker = \"~/y\" }")).config();

    assertThat(config.data()).contains(HomePaths.home().resolve("x"));
    assertThat(config.leaveMarker()).contains(HomePaths.home().resolve("y"));
  }

  @Test
  void embeddedMemberWithoutDirectoryRefusesDurabilityOnDisk() {
    assertThatThrownBy(Kringle.builder().set("durability", "fsync")::settings)
        .hasMessageContaining("set kringle.data");
    assertThat(Kringle.builder().set("durability", "memory").settings()).isNotEmpty();
  }

  @Test
  void aVariableOfAnAbsentModuleNamesItsArtifact() {
    Map<String, String> variables =
        Map.of("KRINGLE_WEBRTC_ENABLED", "true", "KRINGLE_STORE_ROCKSDB_CACHE", "1MiB");

    assertThat(SettingsEnvironment.warnings(variables, KnownSettings.read()))
        .singleElement()
        .asString()
        .contains("KRINGLE_WEBRTC_ENABLED", "io.kringle:kringle-webrtc:");
  }

  @Test
  void aSecretInPlaceOfAFileNameIsRejectedWithoutBeingQuoted() {
    String pem = "-----BEGIN PRIVATE KEY-----\nc2VjcmV0\n-----END PRIVATE KEY-----\n";
    String token = "kringle_0123456789abcdef_c2VjcmV0";

    for (String secret : new String[] {pem, token}) {
      assertThatThrownBy(() -> read(Map.of("KRINGLE_SECURITY_CREDENTIAL", secret)))
          .hasMessageContainingAll("kringle.security.credential", "KRINGLE_SECURITY_CREDENTIAL")
          .hasMessageNotContaining("c2VjcmV0");
    }
  }

  @Test
  void noSettingQuotesATokenThatItIsGivenByMistake() {
    for (String name : KnownSettings.read().names()) {
      Map<String, String> setting = Map.of(name, "kringle_0123456789abcdef_c2VjcmV0");
      assertThat(outcome(() -> read(setting, Map.of(), Optional.empty(), Map.of())))
          .as(name)
          .doesNotContain("c2VjcmV0");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "kringle_0123456789abcdef_c2VjcmV0",
        "-----BEGIN PRIVATE KEY-----\nc2VjcmV0+/=\n-----END PRIVATE KEY-----",
        "kringle {\n token = c2VjcmV0@x\n}",
        "kringle.token = ${c2VjcmV0}",
        "kringle.token = c2VjcmV0 [1]",
        "c2VjcmV0..x = 1",
      })
  void aFileThatCannotBeParsedIsNamedButNotQuoted(String content) throws IOException {
    Path secret = write("secret.conf", content + "\n");
    for (Path file : List.of(secret, write("node.conf", "include \"secret.conf\""))) {
      assertThat(outcome(() -> read(file)))
          .contains("cannot parse", "secret.conf, line ")
          .doesNotContain("c2VjcmV0");
    }
  }

  /** Returns the printed settings, or the error with its causes, as a log would show it. */
  private static String outcome(Supplier<NodeSettings> settings) {
    try {
      return settings.get().lines().toString();
    } catch (IllegalArgumentException invalid) {
      StringWriter trace = new StringWriter();
      invalid.printStackTrace(new PrintWriter(trace));
      return trace.toString();
    }
  }

  @Test
  void theSettingsOfAClientOnAMemberNameTheMissingSetting() {
    assertThatThrownBy(() -> read(Map.of("KRINGLE_SECURITY_ISSUERS", "ring.crt")))
        .hasMessageContaining("set kringle.client");
  }

  @Test
  void sourcesOverrideEachOtherInPrecedenceOrder() throws IOException {
    Path file =
        write(
            "node.conf",
            "kringle {\n  replicas = 4\n  restarts = 4\n  max-calls = 4\n  data = file\n}\n");

    NodeSettings settings =
        read(
            Map.of("replicas", 2),
            Map.of("KRINGLE_REPLICAS", "3", "KRINGLE_RESTARTS", "3", "HOME", "/root"),
            Optional.of(file),
            Map.of("max-calls", 5, "http", "127.0.0.1:5"));

    assertThat(line(settings, "replicas")).endsWith("= 2  # the command line");
    assertThat(line(settings, "restarts")).endsWith("= \"3\"  # environment KRINGLE_RESTARTS");
    assertThat(line(settings, "max-calls")).endsWith("= 4  # " + file + ", line 4");
    assertThat(line(settings, "http")).endsWith("= \"127.0.0.1:5\"  # default of the command line");
    assertThat(line(settings, "start-timeout")).endsWith("= \"30s\"  # default");
    assertThat(settings.config().replicas()).isEqualTo(2);
    assertThat(settings.config().restarts()).isEqualTo(3);
    assertThat(settings.config().maxCalls()).isEqualTo(4);
  }

  @Test
  void printedSettingsReadBackAsSameConfiguration() throws IOException {
    // In the POSIX locale, Java cannot represent a path that is not ASCII.
    String letter = "UTF-8".equals(System.getProperty("sun.jnu.encoding")) ? "ü" : "u";
    NodeSettings settings =
        read(
            Map.of("seeds", List.of("a:1", "b:2"), "data", "d # \"x\" " + letter),
            Map.of("KRINGLE_START_TIMEOUT", "7s"),
            Optional.empty(),
            Map.of());

    Path printed = write("printed.conf", String.join("\n", settings.lines()));

    assertThat(read(printed).config()).isEqualTo(settings.config());
    assertThat(settings.lines()).hasSameSizeAs(KnownSettings.read().names());
  }

  @Test
  void parsesNumbersDurationsSizesAndListsFromEnvironment() {
    NodeConfig config =
        read(Map.of(
                "KRINGLE_SEEDS", "10.0.0.1:1, 10.0.0.2:2,",
                "KRINGLE_MAY_START_RING", "true",
                "KRINGLE_STORE_RESERVE", "10 KiB",
                "KRINGLE_HTTP_GATEWAY_HEARTBEAT", "3s",
                "KRINGLE_HTTP", ""))
            .config();

    assertThat(config.seeds())
        .containsExactly(new Endpoint("10.0.0.1", 1), new Endpoint("10.0.0.2", 2));
    assertThat(config.mayStartRing()).isTrue();
    assertThat(config.storage().reserveBytes()).isEqualTo(10 * 1024);
    assertThat(config.gateway().heartbeat()).hasSeconds(3);
    assertThat(config.http()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "KRINGLE_LISTN, did you mean KRINGLE_LISTEN?",
    "KRINGLE_START_TIME_OUT, did you mean KRINGLE_START_TIMEOUT?",
    "KRINGLE_DATA_DIR, did you mean KRINGLE_DATA?",
    "KRINGLE_SEED, did you mean KRINGLE_SEEDS?",
  })
  void aMisspeltVariableCausesOnlyAWarning(String variable, String hint) {
    Map<String, String> environment = Map.of(variable, "1");

    assertThat(read(environment).lines()).isEqualTo(read(Map.of()).lines());
    assertThat(SettingsEnvironment.warnings(environment, KnownSettings.read()))
        .singleElement()
        .asString()
        .contains(variable, hint);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "HOME",
        "VERSION",
        "OPTS",
        "TOKEN",
        "NODE",
        "JAVA_OPTS",
        "PORT",
        "SERVICE_HOST",
        "HTTP_PORT_7070_TCP",
        ""
      })
  void anUnrelatedVariableIsIgnoredSilently(String name) {
    Map<String, String> environment = Map.of("KRINGLE_" + name, "x", "KRINGLE_REPLICAS", "5");

    assertThat(read(environment).config().replicas()).isEqualTo(5);
    assertThat(SettingsEnvironment.warnings(environment, KnownSettings.read())).isEmpty();
  }

  @Test
  void anUnknownSystemPropertyCausesAWarningOnlyIfItResemblesASetting() {
    Properties properties = new Properties();
    List.of("kringle.dta", "kringle.version", "kringle.home", "kringle.root", "kringle.golden")
        .forEach(name -> properties.setProperty(name, "x"));

    assertThat(NodeSettings.checkProperties(properties, KnownSettings.read()))
        .containsExactly(
            "Ignoring system property kringle.dta; did you mean the environment variable"
                + " KRINGLE_DATA?");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "KRINGLE_NODE",
        "KRINGLE_JAVA_OPTS",
        "KRINGLE_PORT",
        "KRINGLE_SERVICE_HOST",
        "KRINGLE_SERVICE_PORT_HTTP",
        "KRINGLE_HTTP_PORT_7070_TCP_ADDR",
        "KRINGLES"
      })
  void ignoresEnvironmentVariablesOfOtherTools(String variable) {
    assertThat(read(Map.of(variable, "tcp://10.0.0.1:7070")).config())
        .isEqualTo(NodeConfig.defaults());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "kringle { lisen = x }  | unknown setting kringle.lisen | did you mean kringle.listen?",
        "kringle { stor { } }   | unknown setting kringle.stor  | did you mean kringle.store?",
        "kringle.store.reserv=1 | kringle.store.reserv  | did you mean kringle.store.reserve?",
        "kringle.listen.port = 1| listen                | type OBJECT",
        "kringel { data = x }   | unknown object kringel | did you mean kringle?",
        "listen = \"a:1\"       | the setting listen    | outside kringle",
        "\"\"                   | no object kringle     | kringle",
        "akka { }               | no object kringle     | kringle",
        "kringle = 3            | kringle               | NUMBER",
        "kringle { data = null }| data                  | null",
      })
  void errorInConfigFileNamesItsLocation(String hocon, String what, String hint)
      throws IOException {
    Path file = write("node.conf", hocon.equals("\"\"") ? "" : hocon);

    assertThatThrownBy(() -> read(file))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(what)
        .hasMessageContaining(hint)
        .hasMessageContaining("node.conf");
  }

  @Test
  void errorInIncludedFileNamesItsLocation() throws IOException {
    write("common.conf", "kringle {\n\n  durabilty = fsync\n}\n");
    Path file = write("node.conf", "include \"common.conf\"\nkringle.replicas = 1\n");

    assertThatThrownBy(() -> read(file))
        .hasMessageContaining("unknown setting kringle.durabilty in")
        .hasMessageContaining("common.conf, line 3")
        .hasMessageContaining("did you mean kringle.durability?");
  }

  @ParameterizedTest
  @CsvSource({
    "KRINGLE_LISTEN, nowhere, kringle.listen",
    "KRINGLE_ADVERTISE, a:x, kringle.advertise",
    "KRINGLE_SEEDS, 'a:1,b', kringle.seeds",
    "KRINGLE_HTTP, ::1:7070, kringle.http",
    "KRINGLE_ID, xyz, kringle.id",
    "KRINGLE_DURABILITY, disk, kringle.durability",
    "KRINGLE_REPLICAS, many, KRINGLE_REPLICAS",
    "KRINGLE_REPLICAS, 10, kringle.replicas",
    "KRINGLE_START_TIMEOUT, soon, KRINGLE_START_TIMEOUT",
    "KRINGLE_STORE_RESERVE, big, KRINGLE_STORE_RESERVE",
  })
  void invalidEnvironmentValueErrorNamesSetting(String variable, String value, String name) {
    assertThatThrownBy(() -> read(Map.of(variable, value)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(name);
  }

  @Test
  void errorNamesMissingIncludedFile() throws IOException {
    Path file = write("node.conf", "include \"comon.conf\"\nkringle.replicas = 1\n");

    assertThatThrownBy(() -> read(file))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("node.conf includes 'comon.conf', which is missing");
    write("comon.conf", "kringle.restarts = 7");
    assertThat(read(file).config().restarts()).isEqualTo(7);
  }

  @Test
  void includesWorkInFileGivenWithoutDirectory() throws IOException {
    Path here = Files.createTempFile(Path.of(""), "node", ".conf");
    Path included = Files.createTempFile(Path.of(""), "common", ".conf");
    try {
      Files.writeString(included, "kringle.restarts = 7");
      Files.writeString(here, "include \"" + included.getFileName() + "\"\n");
      assertThat(here.getParent()).isNull();
      assertThat(read(here).config().restarts()).isEqualTo(7);
    } finally {
      Files.delete(here);
      Files.delete(included);
    }
  }

  @Test
  void fileMayContainSubstitutionsAndUnrelatedSettings() throws IOException {
    Path file = write("node.conf", "base = /var\nakka.loglevel = INFO\nkringle.data = ${base}/k\n");

    assertThat(read(file).config().data()).contains(Path.of("/var/k"));
  }

  @Test
  void aPipeIsReadOnceAndMayIncludeFiles() throws IOException, InterruptedException {
    Path included = write("included.conf", "kringle.restarts = 7");
    Path source = write("source.conf", "include \"" + included + "\"\nkringle.replicas = 5");
    Path pipe = temporary.resolve("pipe");
    assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor()).isZero();
    Process writer = new ProcessBuilder("cp", source.toString(), pipe.toString()).start();
    try {
      NodeSettings settings = Await.join(CompletableFuture.supplyAsync(() -> read(pipe)));

      assertThat(line(settings, "replicas")).endsWith("= 5  # " + pipe + ", line 2");
      assertThat(settings.config().restarts()).isEqualTo(7);
    } finally {
      writer.destroyForcibly().waitFor();
    }
  }

  @Test
  void aFileThatIsNotTextIsRefused() throws IOException {
    Path file =
        Files.write(
            temporary.resolve("latin.conf"),
            "kringle.data = \"ü\"".getBytes(StandardCharsets.ISO_8859_1));

    assertThatThrownBy(() -> read(file)).hasMessageContaining("latin.conf is not UTF-8");
    assertThatThrownBy(() -> read(temporary)).hasMessageContaining("cannot read");
  }

  @ParameterizedTest
  @CsvSource({
    "kringle.data, KRINGLE_DATA",
    "kringle.store.reserve, KRINGLE_STORE_RESERVE",
  })
  void rejectsSettingGivenAsSystemPropertyWithHint(String name, String hint) {
    Properties properties = new Properties();
    properties.setProperty(name, "x");

    assertThatThrownBy(() -> NodeSettings.checkProperties(properties, KnownSettings.read()))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(name)
        .hasMessageContaining(hint);
  }

  @Test
  void builderOverridesEnvironmentAndFileOverridesBuilderDefaults() throws IOException {
    Path file = write("node.conf", "kringle { listen = \"127.0.0.1:7\", replicas = 5 }");

    NodeConfig config =
        ((NodeBuilder)
                Kringle.builder()
                    .config(file)
                    .environment(Map.of("KRINGLE_REPLICAS", "4", "KRINGLE_RESTARTS", "4"))
                    .set("restarts", 2))
            .read()
            .config();

    assertThat(config.listen()).isEqualTo(new Endpoint("127.0.0.1", 7));
    assertThat(config.http()).isEmpty();
    assertThat(config.replicas()).isEqualTo(4);
    assertThat(config.restarts()).isEqualTo(2);
    assertThat(new NodeBuilder().read().config().listen().port()).isZero();
  }
}
