package io.kringle.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.cli.support.Exit;
import io.kringle.testkit.Checkout;
import io.kringle.testkit.JvmNode;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What only the script and its processes show: bytes, streams and exit codes. The script runs in a
 * home of its own, with a jar that leads to the class path of this JVM. Two tests run at a time, as
 * each waits for processes; none changes what another one looks at.
 */
@Execution(ExecutionMode.CONCURRENT)
@Tag("long")
class ScriptTest {
  private static final byte[] UE = {(byte) 0xC3, (byte) 0xBC};

  @TempDir static Path directory;
  private static JvmNode node;
  private static ScriptHomes homes;
  private static Path script;
  private static Run firstRun;

  @BeforeAll
  static void build() throws IOException, InterruptedException {
    homes = new ScriptHomes(directory.resolve("classes.jar"));
    script = homes.create(directory.resolve("home"));
    node =
        JvmNode.start(
            directory.resolve("node.log"),
            Duration.ofSeconds(60),
            Main.class.getName(),
            List.of("node", "--memory", "--listen", "127.0.0.1:0", "--http", "127.0.0.1:0"));
    firstRun = bash("$K --version");
  }

  @AfterAll
  static void kill() {
    node.close();
  }

  // Justification: a run is looked at, and never compared with another.
  @SuppressWarnings("ArrayRecordComponent")
  private record Run(int exit, byte[] out, String err) {
    String text() {
      return new String(out, StandardCharsets.UTF_8);
    }
  }

  /** Runs a line of Bash, where {@code $K} is the script; only in a locale if the line says so. */
  private static Run bash(String line) throws IOException, InterruptedException {
    Path err = Files.createTempFile(directory, "run", ".err");
    Process process = start(line, err);
    try {
      byte[] out = process.getInputStream().readAllBytes();
      assertThat(process.waitFor(120, TimeUnit.SECONDS)).as(line).isTrue();
      return new Run(process.exitValue(), out, Files.readString(err));
    } finally {
      process.destroyForcibly();
    }
  }

  private static Process start(String line, Path err) throws IOException {
    ProcessBuilder builder = new ProcessBuilder("bash", "-c", "set -o pipefail; " + line);
    builder.environment().keySet().removeIf(name -> name.startsWith("LC_") || name.equals("LANG"));
    builder.environment().put("K", script.toString());
    builder.environment().put("KRINGLE_NODE", node.http());
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    return builder
        .directory(directory.toFile())
        .redirectInput(new File("/dev/null"))
        .redirectError(err.toFile())
        .start();
  }

  /** The first lines of what does not end by itself. */
  private static List<String> firstLines(String line, int count) throws IOException {
    Process process = start(line, Files.createTempFile(directory, "run", ".err"));
    try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8)) {
      List<String> first = new ArrayList<>();
      while (first.size() < count) {
        first.add(String.valueOf(lines.readLine()));
      }
      return first;
    } finally {
      process.destroyForcibly();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "LC_ALL=C ", "LC_ALL=POSIX ", "LANG=de_DE.ISO-8859-1 "})
  void bytesAreUtf8WhateverTheLocale(String locale) throws IOException, InterruptedException {
    Run put = bash(locale + "$K put $'k\\xc3\\xbc' $'\\xc3\\xbc'");
    assertThat(put.exit()).as(put.err()).isEqualTo(Exit.DONE);

    assertThat(bash("LC_ALL=C.UTF-8 $K get kü").out()).isEqualTo(UE);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "LC_ALL=C $K put $'k\\xfc' v",
        "$K publish t $'caf\\xe9'",
        "KRINGLE_DATA=$'\\xff' $K node",
      })
  void inputThatIsNotUtf8IsRefusedByName(String line) throws IOException, InterruptedException {
    Run run = bash(line);

    assertThat(run.exit()).isEqualTo(Exit.USAGE);
    assertThat(run.err()).startsWith("kringle: ").contains("is not UTF-8").hasLineCount(1);
  }

  @Test
  void rowsThatAreNotUtf8AreRefusedByTheirLine() throws IOException, InterruptedException {
    Run run = bash("printf '{\"k\":\"a\\xfc\"}\\n{\"k\":\"b\"}\\n' | LC_ALL=C $K load - --key k");

    assertThat(run.exit()).isEqualTo(Exit.FAILED);
    assertThat(run.err()).contains("line 1: not UTF-8").doesNotContain("line 2");
    assertThat(run.text()).startsWith("stored 1, refused 1, retried 0, in ").endsWith("/s\n");
  }

  @Test
  void loadKeepsLastRowOfDuplicateKey() throws IOException, InterruptedException {
    Run run =
        bash(
            "for i in {1..1000}; do echo '{\"k\":\"same\",\"i\":'$i'.10}'; done"
                + " | $K load - --key k && $K get same");

    assertThat(run.exit()).as(run.err()).isZero();
    assertThat(run.text())
        .startsWith("stored 1,000 (999 overwrote an earlier row with the same key), refused 0")
        .endsWith("{\"k\":\"same\",\"i\":1000.10}");
  }

  @Test
  void loadReportsMissingKeyFieldOnce() throws IOException, InterruptedException {
    Run run = bash("printf '{\"a\":1}\\n{\"b\":1}\\n' | $K load - --key k");

    assertThat(run.exit()).isEqualTo(Exit.USAGE);
    assertThat(run.out()).isEmpty();
    assertThat(run.err())
        .contains("no row has the key field 'k'; the fields are a")
        .hasLineCount(1);
  }

  @Test
  void binaryValueRoundTripsByteForByte() throws IOException, InterruptedException {
    Run run =
        bash(
            "head -c 20000 /dev/urandom >in; $K put bytes <in && $K get bytes >out && cmp in out;"
                + " printf '' | $K put empty && $K get empty | wc -c");

    assertThat(run.exit()).as(run.err()).isZero();
    assertThat(run.text().lines().map(String::strip)).endsWith("0");
  }

  @ParameterizedTest
  @ValueSource(strings = {"<&-", "</"})
  void putFailsOnUnreadableStandardInput(String input) throws IOException, InterruptedException {
    Run run = bash("$K put unread " + input);

    assertThat(run.exit()).isEqualTo(Exit.FAILED);
    assertThat(run.err()).startsWith("kringle: cannot read standard input: ").hasLineCount(1);
  }

  @Test
  void interruptedLoadReportsProgress() throws IOException, InterruptedException {
    Run run =
        bash(
            "mkfifo rows; exec 3<>rows; $K load - --key k <rows 3>&- & echo '{\"k\":\"early\"}'"
                + " >&3; until $K get early >early; do :; done; kill $!; wait $!");

    assertThat(run.exit()).isEqualTo(128 + 15);
    assertThat(run.text()).startsWith("stored ").hasLineCount(1);
  }

  @Test
  void anEndlessInputIsRefusedAtTheLimit() throws IOException, InterruptedException {
    Run run = bash("$K put big </dev/zero");

    assertThat(run.exit()).isEqualTo(Exit.FAILED);
    assertThat(run.err())
        .isEqualTo(
            "kringle: standard input is larger than 921600 bytes, the maximum size of a value\n");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "get full-1",
        "scan --values",
        "arc --json",
        "--help",
        "node --print-config",
        "watch --prefix full-",
      })
  void unwritableOutputFailsWithOneLineError(String command)
      throws IOException, InterruptedException {
    bash("$K put full-1 v");

    Run run = bash("$K " + command + " >/dev/full");

    assertThat(run.exit()).isEqualTo(Exit.FAILED);
    assertThat(run.err())
        .isEqualTo("kringle: cannot write to standard output: No space left on device\n");
  }

  @Test
  void nodeKeepsRunningIfItCannotPrintReadyLine() throws IOException, InterruptedException {
    Run run =
        bash(
            """
            exec 3< <(exec $K node --listen 127.0.0.1:0 --http 127.0.0.1:0 2>&1 >/dev/full)
            node=$!
            grep -m 1 'is ready, but cannot write to standard output: No space' <&3 &&
              kill $node && wait $node
            """);

    assertThat(run.exit()).as(run.err()).isEqualTo(Exit.DONE);
  }

  @Test
  void theFirstRunSaysThatItWritesTheClassArchive() {
    assertThat(firstRun.err()).startsWith("kringle: writing a class archive").hasLineCount(1);
  }

  @Test
  void aClosedPipeIsQuiet() throws IOException, InterruptedException {
    Run run = bash("$K completion bash | head -1");

    assertThat(run.err()).isEmpty();
    assertThat(run.text()).startsWith("# Completion").hasLineCount(1);
    assertThat(run.exit()).isEqualTo(Exit.CLOSED_PIPE);
  }

  @Test
  void subscribeDoesNotAcknowledgeMessagesItFailedToPrint()
      throws IOException, InterruptedException {
    bash("$K publish lossy one; $K publish lossy two");
    Run lost = bash("$K subscribe lossy --from oldest --durable me >/dev/full");
    assertThat(lost.exit()).isEqualTo(Exit.FAILED);

    assertThat(firstLines("exec $K subscribe lossy --durable me", 2)).containsExactly("one", "two");
  }

  @Test
  void jvmFailuresDoNotReuseCommandExitCodes() throws IOException, InterruptedException {
    Run full = bash("KRINGLE_JAVA_OPTS=-XX:MaxMetaspaceSize=5m $K sim overlay --nodes 3");
    assertThat(full.exit()).as(full.err()).isEqualTo(128 + 9);
    assertThat(full.err()).contains("OutOfMemoryError");
    assertThat(full.out()).isEmpty();

    Run noJvm = bash("KRINGLE_JAVA_OPTS=-XX:+NoSuchOption $K get k");
    assertThat(noJvm.exit()).isEqualTo(Exit.FAILED);
  }

  @Test
  void dataDirectoryAllowsUmlautsButRejectsUnsupportedCharacters()
      throws IOException, InterruptedException {
    Run emoji = bash("LC_ALL=C $K node --listen 127.0.0.1:0 --http 127.0.0.1:0 --data 🥨/data");
    assertThat(emoji.exit()).isEqualTo(Exit.FAILED);
    assertThat(emoji.err()).contains("🥨/data").contains("U+FFFF");
    assertThat(bash("ls -d 🥨").exit()).isNotZero();

    List<String> ready =
        firstLines("LC_ALL=C exec $K node --listen 127.0.0.1:0 --http 127.0.0.1:0 --data dätä", 1);
    assertThat(ready.get(0)).startsWith("ready ");
    assertThat(bash("ls dätä/records").exit()).isZero();
  }

  @Test
  void controlCharactersInKeysDoNotBreakLines() throws IOException, InterruptedException {
    bash("$K put $'line\\none\\ttwo\\e[0m' v");

    assertThat(bash("$K scan --prefix line").text()).isEqualTo("line\\none\\ttwo\\u001b[0m\n");
    assertThat(firstLines("exec $K watch --prefix line", 1))
        .containsExactly("1\tline\\none\\ttwo\\u001b[0m\tv");
  }

  @Test
  void completionFindsCommandsAndOptions() throws IOException, InterruptedException {
    Run run =
        bash(
            "$K completion bash >c; source ./c; COMP_WORDS=(kringle sub); COMP_CWORD=1;"
                + " _complete_kringle; echo \"${COMPREPLY[@]}\";"
                + " COMP_WORDS=(kringle put --if); COMP_CWORD=2; COMPREPLY=(); _complete_kringle;"
                + " echo \"${COMPREPLY[@]}\"");

    assertThat(run.text().lines().map(String::strip).toList())
        .satisfiesExactly(
            commands -> assertThat(commands).isEqualTo("subscribe"),
            options -> assertThat(options).contains("--if-version", "--if-absent"));
  }

  /** A stand-in for Maven in a home. */
  private static void maven(Path home, List<String> lines) throws IOException {
    Path maven = Files.createDirectories(home.resolve("bin")).resolve("mvn");
    Files.writeString(maven, "#!/usr/bin/env bash\n" + String.join("\n", lines) + "\n");
    assertThat(maven.toFile().setExecutable(true)).isTrue();
  }

  @Test
  void changeInAnyModuleTriggersRebuild() throws IOException, InterruptedException {
    Path home = directory.resolve("changed");
    Path changed = homes.create(home);
    maven(home, List.of("exit 1"));
    Path source = Files.createDirectories(home.resolve("a-new-one/src/main")).resolve("A.java");
    Files.createFile(source);

    Run run = bash("PATH=$PWD/changed/bin:$PATH " + changed + " --version");
    assertThat(run.err()).startsWith("kringle: building").endsWith("the build failed\n");
  }

  /** The names of the modules are Maven's, which a stand-in for it says here. */
  @Test
  void buildPrintsProgressAndForwardsErrors() throws IOException, InterruptedException {
    Path home = directory.resolve("unbuilt");
    Path built = homes.create(home);
    List<String> lines = new ArrayList<>();
    lines.add("printf '\\e[0m\\e[0m[INFO] Scanning for projects...\\n'");
    lines.add("echo '[INFO] Building Kringle ring 1.0.0                  [2/8]'");
    lines.add("echo '[WARNING] noise'; echo 'Downloaded from central: x (1 kB at 1 kB/s)'");
    lines.add("printf '[\\e[1;31mERROR\\e[m] it does not compile\\n'; echo 'Error: no such JDK'");
    lines.add("printf '\\e[0m\\e[0m'");
    lines.add("exit 1");
    maven(home, lines);
    Run run =
        bash("rm unbuilt/cli/target/*.jar;" + " PATH=$PWD/unbuilt/bin:$PATH " + built + " get k");

    assertThat(run.exit()).isEqualTo(Exit.FAILED);
    assertThat(run.err().lines())
        .containsExactly(
            "kringle: building, which takes a moment the first time",
            "kringle: building Kringle ring, 2 of 8",
            "[ERROR] it does not compile",
            "Error: no such JDK",
            "kringle: the build failed");
    assertThat(run.out()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "no archive"})
  void incompatibleClassDataArchiveIsIgnored(String archive)
      throws IOException, InterruptedException {
    Path other = homes.create(directory.resolve("home of " + archive.length()));
    if (!archive.isEmpty()) {
      // The script keeps only an archive for which it has recorded the class path.
      bash("'" + other + "' --version");
    }
    Path made = ScriptHomes.writeArchive(other, archive);
    // With its checksum, or the script would keep it from Java.
    bash("cksum <'" + made + "' >'" + made + ".sum'");

    Run run = bash("'" + other + "' --version");

    assertThat(run.exit()).isZero();
    assertThat(run.err()).isEmpty();
    assertThat(run.text()).startsWith("Kringle ").hasLineCount(1);
    assertThat(made).hasContent(archive);
  }

  @Test
  void scriptCreatesValidClassDataArchive() throws IOException, InterruptedException {
    Run run = bash("KRINGLE_JAVA_OPTS=-Xshare:on $K --version");

    assertThat(run.exit()).as(run.err()).isZero();
    assertThat(ScriptHomes.archive(script)).isNotEmptyFile();
  }

  @Test
  void aCopyOfTheInstallationGetsAClassArchiveOfItsOwn() throws IOException, InterruptedException {
    String copy = "'a \"copy\" \\ü'";
    Run first = bash("cp -a home %1$s && %1$s/kringle --version".formatted(copy));
    Run second = bash("KRINGLE_JAVA_OPTS=-Xshare:on %s/kringle --version".formatted(copy));

    assertThat(first.err()).startsWith("kringle: writing a class archive");
    assertThat(second.exit()).as(second.err()).isZero();
    assertThat(second.err()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"KRINGLE_JAVA_OPTS", "JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"})
  void userOptionsOverrideTheCollectorAndTheHeap(String variable)
      throws IOException, InterruptedException {
    for (String heap : List.of("-Xms1g", "-Xmx1g")) {
      String options = "='-XX:+UseG1GC -XX:+PrintCommandLineFlags " + heap + "'";
      Run run = bash(variable + options + " $K --version");

      assertThat(run.exit()).as(run.err()).isZero();
      assertThat(run.text()).contains("-XX:MaxHeapSize=" + (1 << 30), "-XX:+UseG1GC");
    }
  }

  @Test
  void unusableTemporaryDirectoryLeavesTheWorkingDirectoryAlone()
      throws IOException, InterruptedException {
    Path other = homes.create(directory.resolve("no-tmp"));
    Run run = bash("mkdir here && cd here && TMPDIR=$PWD/missing '" + other + "' --version");

    assertThat(run.exit()).as(run.err()).isZero();
    assertThat(directory.resolve("here")).isEmptyDirectory();
  }

  @Test
  void demoDoesNotJoinTheRingOfTheEnvironment() throws IOException, InterruptedException {
    Run run = bash("KRINGLE_SEEDS=" + node.listen() + " $K demo");

    assertThat(run.exit()).as(run.text()).isEqualTo(Exit.FAILED);
    assertThat(run.text()).contains("KRINGLE_SEEDS is set");
  }

  @Test
  void trainingRunDoesNotStartAnExistingRing() throws IOException, InterruptedException {
    Run run =
        bash(
            """
            $K init --local --nodes a,b used/ring >/dev/null
            "$JAVA_HOME/bin/java" -cp home/cli/target/kringle-cli-test.jar %s used
            """
                .formatted(CdsTrainingRun.class.getName()));

    assertThat(run.err()).contains("ring exists");
    assertThat(bash("find used -name identity.json").out()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "damaged"})
  void nodeSaysHowToReplaceAnUnusableClassArchive(String content)
      throws IOException, InterruptedException {
    Path other = homes.create(directory.resolve("slow-" + content));
    Path archive = other.resolveSibling("cli/target/classes-0.jsa");
    String run = withFakeJava(other) + " node";
    assertThat(bash(run).err()).doesNotContain("slower");

    Files.writeString(archive, content);
    assertThat(bash(run).err()).contains("starts are slower", "delete " + archive);
  }

  @Test
  void damagedClassDataArchiveIsNotPassedToJava() throws IOException, InterruptedException {
    Path other = homes.create(directory.resolve("cut"));
    String run = withFakeJava(other) + " --version";
    assertThat(bash(run).text()).contains("SharedArchiveFile");

    Files.writeString(other.resolveSibling("cli/target/classes-0.jsa"), "glasses\n");
    assertThat(bash(run).text()).contains("--version").doesNotContain("SharedArchiveFile");
  }

  @Test
  void refusesOldJavaBehindWrapper() throws IOException, InterruptedException {
    Path wrapper = Files.createDirectories(directory.resolve("wrapper/bin")).resolve("java");
    Files.writeString(wrapper, "#!/bin/sh\necho 'openjdk version \"17.0.15\" 2025-04-15' >&2\n");

    Run run = bash("chmod +x wrapper/bin/java; JAVA_HOME=$PWD/wrapper $K --version");

    assertThat(run.exit()).isOne();
    assertThat(run.err()).contains("older than Java 25");
  }

  /** Returns a command for a script whose Java writes a small archive, and prints its options. */
  private static String withFakeJava(Path other) throws IOException {
    Path java = Files.createDirectories(other.resolveSibling("bin")).resolve("java");
    Files.writeString(
        java,
"""
#!/bin/sh
for each; do case $each in *AtExit=*) echo classes >"${each#*=}" ;; esac; done
echo "$@"
""");
    return "chmod +x '%s'; JAVA_HOME='%s' '%s'".formatted(java, other.getParent(), other);
  }

  @Test
  void versionOptionPrintsPomVersion() throws IOException, InterruptedException {
    Run run = bash("$K --version");

    assertThat(run.exit()).isZero();
    assertThat(run.text()).startsWith("Kringle ").doesNotContain("unknown", "$").hasLineCount(1);
    String pom = Files.readString(Checkout.root().resolve("pom.xml"));
    String version = pom.replaceFirst("(?s).*?<version>([^<]+)</version>.*", "$1");
    assertThat(run.text()).contains(version);
  }

  @ParameterizedTest
  @CsvSource({"unset, ''", "set, LC_ALL=POSIX"})
  void aCommandGetsTheCallersEnvironmentWithoutTheToken(String queue, String locale)
      throws IOException, InterruptedException {
    Run run =
        bash(
            """
            export %2$s release=1.2 options=-v raw=$'\\xff' KRINGLE_TOKEN=secret
            show='env | grep -a -v -E "^(_|SHLVL)=" | sort'
            sh -c "$show" >%1$s.expected
            $K task add %1$s x >/dev/null
            $K task work %1$s -- sh -c "$show >%1$s.actual; kill \\$PPID"
            diff -a %1$s.expected %1$s.actual | grep -a '^[<>]' |
              sed 's/_TASK=.*/_TASK=id/; s/_RUN_[0-9a-f]*=/_RUN_id=/' | sort
            """
                .formatted(queue, locale));

    assertThat(run.text().lines())
        .as(run.err())
        .containsExactlyInAnyOrder(
            "< KRINGLE_TOKEN=secret",
            "> KRINGLE_ATTEMPT=1",
            "> KRINGLE_HEADERS={}",
            "> KRINGLE_RUN_id=1",
            "> KRINGLE_TASK=id");
  }

  @Test
  void theSimulatorIsBuiltOnlyForTheCommandsThatNeedIt() throws IOException, InterruptedException {
    Path home = directory.resolve("lean");
    Path lean = homes.create(home);
    Files.delete(home.resolve(ScriptHomes.SIMULATOR_JAR));
    maven(home, List.of("echo \"$*\"; exit 1"));
    String command = "PATH=$PWD/lean/bin:$PATH " + lean;
    assertThat(bash(command + " sim --help").err()).contains("-Dsimulator.skip=false");
    assertThat(bash(command + " get k").err()).contains("-Dsimulator.skip=true");
  }
}
