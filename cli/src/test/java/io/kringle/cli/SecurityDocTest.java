package io.kringle.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.testkit.Checkout;
import io.kringle.testkit.FreeAddresses;
import io.kringle.testkit.JvmNode;
import io.kringle.testkit.TestCertificate;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the security guide and its reference tell people to type does what they say. */
@Tag("long")
class SecurityDocTest {
  private static final Path GUIDE = Checkout.root().resolve("docs/guides/security.md");
  private static final Path REFERENCE = Checkout.root().resolve("docs/reference/security.md");
  private static final Duration LIMIT = Duration.ofSeconds(60);

  /** Stands for the directory in which the commands are typed. */
  @TempDir Path here;

  /** The script is that of the command line, without the build. */
  @BeforeEach
  void writeScript() throws IOException {
    Path script = Files.writeString(here.resolve("kringle"), JvmNode.script(Main.class.getName()));
    assertThat(script.toFile().setExecutable(true)).isTrue();
  }

  /** The lines of the code blocks below a heading, up to the next one. */
  private static List<String> code(String heading) throws IOException {
    List<String> lines = new ArrayList<>();
    boolean isBelow = false;
    boolean isCode = false;
    for (String line : (Files.readString(GUIDE) + Files.readString(REFERENCE)).lines().toList()) {
      if (line.startsWith("```")) {
        isCode = !isCode;
      } else if (line.startsWith("#")) {
        isBelow = line.endsWith("# " + heading);
      } else if (isBelow && isCode) {
        lines.add(line);
      }
    }
    assertThat(lines).as(heading).isNotEmpty();
    return lines;
  }

  /** Writes the settings of some code to a file, and returns the commands that stand below them. */
  private List<String> configure(String file, List<String> code) throws IOException {
    List<String> settings = new ArrayList<>(code);
    List<String> commands = code.stream().filter(line -> line.startsWith("./kringle ")).toList();
    settings.removeAll(commands);
    settings.add("kringle.http = \"127.0.0.1:0\"");
    Files.write(here.resolve(file), settings);
    return commands;
  }

  /** Starts the node of a line on loopback, with ports that the system chooses. */
  private JvmNode start(String line) {
    assertThat(line).startsWith("./kringle node ");
    String local = line.replace(":7070", ":0").replaceAll(" --(listen|seeds|expect) \\S+", "");
    List<String> words = new ArrayList<>(List.of(local.split(" ")));
    words.remove(0);
    for (String option : List.of("--data", "--config")) {
      int value = words.indexOf(option) + 1;
      if (value > 0) {
        words.set(value, here.resolve(words.get(value)).toString());
      }
    }
    words.addAll(List.of("--listen", "127.0.0.1:0"));
    return JvmNode.start(here.resolve("node.log"), LIMIT, Main.class.getName(), words);
  }

  private static String port(JvmNode node) {
    return node.http().replaceAll(".*:", "");
  }

  /** Runs lines in one shell that ends at the first failure, and returns what they print. */
  private String bash(List<String> lines, String node) throws IOException, InterruptedException {
    ProcessBuilder shell =
        new ProcessBuilder("bash", "-e", "-c", String.join("\n", lines)).directory(here.toFile());
    shell.environment().put("KRINGLE_NODE", node);
    shell.environment().put("NODE", node);
    Path errors = here.resolve("shell.err");
    Process process = shell.redirectError(errors.toFile()).start();
    try {
      String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      assertThat(process.waitFor()).as(printed + Files.readString(errors)).isZero();
      return printed;
    } finally {
      process.destroyForcibly();
    }
  }

  @Test
  void documentedTokenSetupWorks() throws IOException, InterruptedException {
    try (JvmNode node = start(code("Access over HTTP").get(0))) {
      List<String> lines = new ArrayList<>(code("The first token"));
      lines.replaceAll(line ->
          line.replace("revoke ID", "revoke $(./kringle token list | grep shop | cut -c1-16)"));
      String printed = bash(lines, "http://127.0.0.1:" + port(node));

      assertThat(printed).as("what curl has read").contains("yes");
      assertThat(printed.lines())
          .satisfiesExactlyInAnyOrder(
              made -> assertThat(made).matches("kringle_[0-9a-f]{16}_.{43}"),
              version -> assertThat(version).isNotEmpty(),
              listed -> assertThat(listed).contains("ops: admin; keys all; topics all"),
              listed ->
                  assertThat(listed)
                      .contains(
                          "shop: read, write, publish; keys shop/…; topics orders…; until 2"));
      assertThat(Files.readString(here.resolve("node.log")))
          .contains("audit - POST /v1/tokens status=201 created=/v1/tokens/")
          .contains("token=local name=admin-token address=127.0.0.1")
          .contains("accepts tokens without TLS")
          .doesNotContain("kringle_");
    }
  }

  @Test
  void documentedTlsSetupWorks() throws IOException, InterruptedException {
    TestCertificate files = TestCertificate.in(here, "EC");
    Files.copy(files.certificate(), here.resolve("ca.pem"));
    List<String> code = new ArrayList<>(code("TLS"));
    code.replaceAll(line ->
        line.replace("node.pem", files.certificate().toString())
            .replace("node-key.pem", files.key().toString()));
    List<String> commands = configure("tls.conf", code);
    assertThat(commands).hasSize(2);

    try (JvmNode node = start(commands.get(0))) {
      String ring = commands.get(1).replace("7070", port(node));
      assertThat(bash(List.of(ring), "")).contains(node.id());
      assertThat(bash(List.of("! " + ring.replaceAll(" --ca .*", "") + " 2>&1"), ""))
          .contains("the certificate is not trusted: pass its issuer");
    }
  }

  @Test
  void documentedFoundersOfAPublicRingStartOneRing() throws IOException {
    String command = configure("public.conf", code("Public rings")).get(0);
    List<String> seeds =
        Stream.of(command.replaceAll(".* --seeds | .*", "").split(","))
            .map(remote -> FreeAddresses.one())
            .toList();
    List<Kringle> nodes =
        seeds.stream()
            .map(own ->
                Kringle.builder()
                    .config(here.resolve("public.conf"))
                    .set("security.id-work", "8")
                    .set("start-timeout", "2m")
                    .listen(own)
                    .seeds(seeds.toArray(String[]::new))
                    .expect(Integer.parseInt(command.replaceAll(".* --expect ", "")))
                    .start())
            .toList()
            .stream()
            .map(start -> start.await())
            .toList();
    try {
      nodes.get(0).store().put("bread", "fresh").await();

      assertThat(nodes)
          .hasSize(3)
          .allSatisfy(
              node -> assertThat(node.store().get("bread").await().text()).contains("fresh"));
    } finally {
      nodes.forEach(Kringle::close);
    }
  }

  @Test
  void documentedContentCheckForPublicRingWorks() throws IOException, InterruptedException {
    Files.writeString(here.resolve("recipe.txt"), "flour, water, salt");
    List<String> lines = new ArrayList<>(code("Verifying content"));
    lines.addAll(List.of("echo sawdust >> copy.txt", "! " + lines.get(3) + " 2>&1"));

    // The time for a proof of work is random and has no upper limit, so ask for little work.
    List<String> example =
        code("Public rings").stream().map(line -> line.replace("work = 20", "work = 8")).toList();

    try (JvmNode node = start(configure("public.conf", example).get(0))) {
      assertThat(bash(lines, "http://127.0.0.1:" + port(node))).contains("copy.txt: FAILED");
    }
  }
}
