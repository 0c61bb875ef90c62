package io.kringle.dist;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.testkit.Await;
import io.kringle.testkit.Checkout;
import io.kringle.testkit.FreeAddresses;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Unpacks the archive that {@code mvn package -Pdist} built, and uses it as an operator would. */
@Tag("long")
final class ArchiveTest {
  /** Hides the modules that only a JDK has, such as the compiler. */
  private static final String JRE_OPTIONS =
      "--limit-modules=java.se,jdk.crypto.ec,jdk.management,jdk.net,jdk.unsupported"
          + " -XX:TieredStopAtLevel=1";

  @TempDir static Path directory;
  private static Path home;
  private static String version;

  @BeforeAll
  static void unpack() throws Exception {
    String pom = Files.readString(Checkout.root().resolve("pom.xml"));
    version = pom.replaceFirst("(?s).*?<version>([^<]+)</version>.*", "$1");
    Path archive = Checkout.root().resolve("tools/dist/target/kringle-" + version + ".tar.gz");
    Path parent = Files.createDirectory(directory.resolve("with space"));
    succeed("tar", "-xzf", archive.toString(), "-C", parent.toString());
    home = parent.resolve("kringle-" + version);
    Files.createSymbolicLink(directory.resolve("kringle"), home.resolve("bin/kringle"));
    // Saves the training run, which ScriptTest covers: an empty class archive is not rebuilt.
    Files.createFile(home.resolve("lib/classes-" + Runtime.version().feature() + ".jsa"));
  }

  @Test
  void threeNodesFormARingAndSurviveTheLossOfOne() throws Exception {
    List<String> addresses = FreeAddresses.of(6);
    List<String> peers = addresses.subList(0, 3);
    List<String> http = addresses.subList(3, 6);
    List<Process> nodes = new ArrayList<>();
    try {
      for (int i = 0; i < 3; i++) {
        nodes.add(
            start(
                directory.resolve(i + ".log"),
                "./kringle",
                "node",
                "--config=" + home.resolve("conf/kringle.conf"),
                "--data=data-" + i,
                "--listen=" + peers.get(i),
                "--http=" + http.get(i),
                "--seeds=" + String.join(",", peers),
                "--expect=3"));
      }
      for (int i = 0; i < 3; i++) {
        Path log = directory.resolve(i + ".log");
        Await.await().untilAsserted(() -> assertThat(log).content().contains("ready id="));
      }
      Await.await()
          .untilAsserted(() -> succeed("./kringle", "put", "--node", http.get(0), "k", "v"));

      nodes.get(0).destroy();
      assertThat(exitCode(nodes.get(0))).isZero();

      Await.await()
          .untilAsserted(() ->
              assertThat(succeed("./kringle", "get", "--node", http.get(2), "k")).isEqualTo("v"));
      assertThat(directory.resolve("data-2/records/CURRENT")).exists();
    } finally {
      nodes.forEach(node -> node.destroyForcibly().onExit().join());
    }
  }

  @Test
  void commentedSettingsAreValid() throws Exception {
    String settings = Files.readString(home.resolve("conf/kringle.conf"));
    Files.writeString(directory.resolve("all.conf"), settings.replaceAll("#(?=\\w)", ""));

    assertThat(succeed("./kringle", "node", "--config=all.conf", "--print-config"))
        .contains("kringle.expect = 3");
  }

  @Test
  void aNodeRefusesToStartOnAnotherPlatform() throws Exception {
    Path file = home.resolve("lib/platform");
    String platform = Files.readString(file);
    Files.writeString(file, "linux-vax\n");
    try {
      Path output = directory.resolve("platform.log");
      assertThat(exitCode(start(output, "./kringle", "node", "--print-config"))).isEqualTo(1);
      assertThat(output).content().contains("is for linux-vax", "=" + platform.strip());
    } finally {
      Files.writeString(file, platform);
    }
  }

  /** The names are in the notation of printf, because Java cannot create all of them. */
  @ParameterizedTest
  @CsvSource({
    "a:b, has a colon",
    "caf\\351, is not UTF-8",
    "a!, a name ends with",
    "\\360\\237\\216\\204, has an emoji"
  })
  void explainsAnInstallationPathThatJavaCannotUse(String name, String reason) throws Exception {
    String script =
        """
        copy=$(printf "$1") && mkdir "$copy" && trap 'rm -r "$copy"' EXIT
        cp -R "$2/bin" "$2/lib" "$copy" && ! "$copy/bin/kringle" --version 2>errors && tr -cd ' -~' <errors
        """;

    assertThat(succeed("bash", "-c", script, "bash", name, home.toString()))
        .contains(reason, "move the installation");
  }

  @ParameterizedTest
  @CsvSource({
    "mkdir gone && cd gone && rmdir ../gone, the working directory was deleted",
    "ulimit -n 32, the limit of 32 open files is too low"
  })
  void explainsAnEnvironmentInWhichJavaCannotStart(String setUp, String reason) throws Exception {
    String script = setUp + " && ! \"$1/bin/kringle\" --version 2>&1";

    assertThat(succeed("bash", "-c", script, "bash", home.toString())).contains(reason);
  }

  @Test
  void containsTheNativeLibrariesOfOnePlatform() throws IOException {
    List<String> libraries = new ArrayList<>();
    for (String jar : jars()) {
      try (ZipFile zip = new ZipFile(home.resolve("lib").resolve(jar).toFile())) {
        zip.stream()
            .map(ZipEntry::getName)
            .filter(name -> name.matches(".*\\.(so|jnilib|dylib|dll)"))
            .forEach(libraries::add);
      }
    }
    assertThat(libraries).filteredOn(name -> name.contains("rocksdb")).hasSize(1);
    for (String kind :
        List.of("libnetty_transport", "shaded_netty_transport", "libnetty_tcnative", "tcnative")) {
      assertThat(libraries).filteredOn(name -> name.contains(kind)).hasSizeLessThan(2);
      libraries.removeIf(name -> name.contains(kind));
    }
    assertThat(libraries).hasSize(1);
  }

  @Test
  void containsTheGuidesAndEveryFileThatTheyLinkTo() throws IOException {
    Pattern link = Pattern.compile("(?:]\\(|src=\")(?!https?:)([^)#\"]+)(#)?");
    List<Path> targets = new ArrayList<>();
    List<Path> targetsWithHeading = new ArrayList<>();
    try (Stream<Path> files = Files.walk(home)) {
      for (Path document : files.filter(file -> file.toString().endsWith(".md")).toList()) {
        String prose = Files.readString(document).replaceAll("(?s)```.*?```", "");
        for (MatchResult match : link.matcher(prose).results().toList()) {
          Path target = document.resolveSibling(match.group(1)).normalize();
          targets.add(target);
          if (match.group(2) != null) {
            targetsWithHeading.add(target);
          }
        }
      }
    }

    assertThat(targets)
        .contains(
            home.resolve("README.md"),
            home.resolve("docs/guides/getting-started.md"),
            home.resolve("conf/reference/tasks.conf"),
            home.resolve("deploy/chart/values.yaml"));
    assertThat(targets).filteredOn(target -> !Files.exists(target)).isEmpty();
    // DocLinksTest checks headings in the repository, whose README has other ones.
    assertThat(targetsWithHeading).isNotEmpty().doesNotContain(home.resolve("README.md"));
  }

  @Test
  void readmeUsesOnlyCommandsOfTheArchive() throws Exception {
    List<String> commands =
        Pattern.compile("(?s)```bash\n(.*?)```")
            .matcher(Files.readString(home.resolve("README.md")))
            .results()
            .flatMap(block -> block.group(1).lines())
            .toList();

    assertThat(commands).isNotEmpty().allMatch(command -> command.startsWith("bin/kringle "));
    for (String command : commands) {
      String name = command.replaceFirst("bin/kringle (\\S+).*", "$1");
      assertThat(succeed("./kringle", "help", name)).contains("kringle " + name);
    }
  }

  @Test
  void bashCompletesCommands() throws Exception {
    String script =
        "source \"$0\"; COMP_WORDS=(kringle task ret); COMP_CWORD=2; COMP_LINE='kringle task ret';"
            + " _complete_kringle; echo \"${COMPREPLY[@]}\"";

    assertThat(succeed("bash", "-c", script, home.resolve("completion/kringle.bash").toString()))
        .isEqualTo("retry\n");
  }

  @Test
  void everyLibraryHasANotice() throws IOException {
    List<String> prefixes =
        Pattern.compile("`([\\w-]+-)`")
            .matcher(Files.readString(home.resolve("THIRD-PARTY.md")))
            .results()
            .map(match -> match.group(1))
            .toList();

    assertThat(home.resolve("LICENSE")).isNotEmptyFile();
    assertThat(jars())
        .filteredOn(jar -> !jar.startsWith("kringle-"))
        .isNotEmpty()
        .allMatch(jar -> prefixes.stream().anyMatch(jar::startsWith), "is in THIRD-PARTY.md");
  }

  @Test
  void sbomListsEveryLibraryWithItsVersion() throws IOException {
    List<String> listed = new ArrayList<>();
    for (JsonNode component :
        new ObjectMapper().readTree(home.resolve("sbom.json").toFile()).path("components")) {
      listed.add(component.path("name").asString() + "-" + component.path("version").asString());
    }

    assertThat(listed).noneMatch(name -> name.startsWith("junit"));
    assertThat(jars()).isNotEmpty().allMatch(jar -> listed.stream().anyMatch(jar::contains));
  }

  @Test
  void sbomNamesTheLicenceThatAkkaHasChangedTo() throws IOException {
    Path sbom = home.resolve("sbom.json");

    assertThat(sbom).content().doesNotContain("BUSL");
    assertThat(new ObjectMapper().readTree(sbom.toFile()).path("components"))
        .filteredOn(component -> component.path("group").asString().equals("com.typesafe.akka"))
        .extracting(component -> component.at("/licenses/0/license/id").asString())
        .containsOnly("Apache-2.0");
    assertThat(sbom).content().contains("docs/reference/dependencies.md#the-licence-of-akka");
  }

  @Test
  void manifestsNameTheImageOfThisVersion() throws IOException {
    for (String file :
        List.of("Containerfile", "compose.yaml", "kubernetes.yaml", "chart/values.yaml")) {
      String text = Files.readString(home.resolve("deploy").resolve(file));
      assertThat(Pattern.compile("kringle:(\\d+\\.\\S+)").matcher(text).results())
          .as(file)
          .extracting(match -> match.group(1))
          .containsOnly(version);
    }
    assertThat(home.resolve("deploy/chart/Chart.yaml"))
        .content()
        .contains("\nversion: " + version + "\n", "\nappVersion: " + version + "\n");
  }

  private static List<String> jars() throws IOException {
    try (Stream<Path> files = Files.list(home.resolve("lib"))) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(name -> name.endsWith(".jar"))
          .toList();
    }
  }

  /** Runs a command that must succeed, and returns its output. */
  private static String succeed(String... command) throws IOException, InterruptedException {
    Path output = Files.createTempFile(directory, "command", ".log");
    int code = exitCode(start(output, command));
    assertThat(code).as(Files.readString(output)).isZero();
    return Files.readString(output);
  }

  private static int exitCode(Process process) throws InterruptedException {
    try {
      assertThat(process.waitFor(Await.LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
      return process.exitValue();
    } finally {
      process.destroyForcibly();
    }
  }

  private static Process start(Path output, String... command) throws IOException {
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    builder.environment().put("KRINGLE_JAVA_OPTS", JRE_OPTIONS);
    builder.environment().put("KRINGLE_START_TIMEOUT", Await.LIMIT.toSeconds() + "s");
    return builder
        .directory(directory.toFile())
        .redirectInput(new File("/dev/null"))
        .redirectErrorStream(true)
        .redirectOutput(output.toFile())
        .start();
  }
}
