package io.kringle.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.StoreEntry;
import io.kringle.WriteCondition;
import io.kringle.cli.backup.RestoreCommand;
import io.kringle.cli.support.Exit;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import picocli.CommandLine.Model.CommandSpec;

/** Copies data between two real nodes with the commands. */
@Isolated("it captures the output of commands")
@Tag("integration")
final class BackupCommandTest {
  private static final Duration HOUR = Duration.ofHours(1);

  @TempDir Path directory;
  private final StringWriter err = new StringWriter();

  private static Kringle start() {
    return Kringle.builder().http("127.0.0.1:0").startAndWait();
  }

  private String run(int exit, Kringle node, String... arguments) {
    return run(exit, node.httpEndpoint().orElseThrow(), arguments);
  }

  private String run(int exit, String address, String[] arguments) {
    List<String> all = new ArrayList<>(List.of(arguments));
    all.addAll(List.of("--node", address));
    PrintStream original = System.out;
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    System.setOut(new PrintStream(printed, true, UTF_8));
    try {
      PrintWriter errors = new PrintWriter(err, true);
      int actual = Main.execute(errors, errors, all.toArray(String[]::new));
      assertThat(actual).as(err.toString()).isEqualTo(exit);
    } finally {
      System.setOut(original);
    }
    return printed.toString(UTF_8);
  }

  @Test
  void aBackupIsPrivateAndOnlyAnIntactOneIsRestored() throws IOException {
    Path file = directory.resolve("ring.backup");
    String name = file.toString();
    String gone;
    try (Kringle original = start();
        Kringle restored = start()) {
      gone = original.httpEndpoint().orElseThrow();
      original.store().put("greeting", "hello").await();
      original.store().put(".kringle/tokens/old", "secret").await();
      restored.store().put(".kringle/tokens/own", "secret").await();
      assertThat(run(Exit.DONE, original, "backup", name, "--rate", "10"))
          .startsWith("backed up 2 records");
      assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
          .isEqualTo("rw-------");
      assertThat(run(Exit.DONE, original, "backup", "--verify", name, "--json"))
          .contains("\"records\":2");

      byte[] bytes = Files.readAllBytes(file);
      Path cut = Files.write(directory.resolve("cut"), Arrays.copyOf(bytes, bytes.length - 1));
      run(Exit.FAILED, restored, "restore", cut.toString());
      Files.delete(cut);
      assertThat(err.toString()).contains("truncated");
      assertThat(restored.store().get("greeting").await().isPresent()).isFalse();

      Runnable restore =
          () ->
              assertThat(run(Exit.DONE, restored, "restore", name))
                  .startsWith("restored 2 records");
      assertThat(answering("", restore)).contains("only with --tokens");
      assertThat(restored.store().forEach(".kringle/", entry -> {}).await()).isOne();
      Runnable withTokens = () -> run(Exit.DONE, restored, "restore", name, "--tokens");
      assertThat(answering("", withTokens)).contains("revoked tokens may have come back");
      assertThat(restored.store().get("greeting").await().text()).contains("hello");
      assertThat(restored.store().forEach(".kringle/", entry -> {}).await()).isEqualTo(2);

      run(Exit.FAILED, original, "restore", name);
      assertThat(err.toString()).contains("the ring is not empty");
      assertThat(
              run(
                  Exit.DONE,
                  original,
                  "restore",
                  name,
                  "--merge-prefix",
                  "gr",
                  "--accept-data-loss"))
          .isEqualToIgnoringNewLines("merged 1 record");
    }
    byte[] before = Files.readAllBytes(file);
    run(Exit.FAILED, gone, new String[] {"backup", name});
    assertThat(directory.toFile().list()).containsExactly("ring.backup");
    assertThat(file).hasBinaryContent(before);
  }

  @Test
  void everyMergeWarnsAndWritesNothingUntilItIsConfirmed() {
    String file = directory.resolve("ring.backup").toString();
    String zero = "0".repeat(40);
    Map<String, String> values = Map.of("--merge-prefix", "", "--merge-range", zero + ".." + zero);
    assertThat(CommandSpec.forAnnotatedObject(new RestoreCommand()).optionsMap().keySet())
        .filteredOn(name -> name.startsWith("--merge"))
        .hasSameElementsAs(values.keySet());
    try (Kringle node = start()) {
      node.store().put("account", "old").await();
      run(Exit.DONE, node, "backup", file);
      values.forEach((option, value) -> {
        node.store().put("account", "new").await();
        run(Exit.USAGE, node, "restore", file, option, value);
        assertThat(err.toString()).contains("--accept-data-loss");
        assertThat(answering("", () -> run(Exit.USAGE, node, "restore", file, option, value)))
            .contains("split transactions", "entities", "[y/N]");
        assertThat(node.store().get("account").await().text()).contains("new");

        answering("yes", () -> run(Exit.DONE, node, "restore", file, option, value));
        assertThat(node.store().get("account").await().text()).contains("old");
      });
    }
  }

  /** Runs a command as on a terminal, and returns its standard error. */
  private static String answering(String line, Runnable command) {
    InputStream in = System.in;
    PrintStream original = System.err;
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    List<String> terminals = List.of("kringle.terminal.in", "kringle.terminal.err");
    terminals.forEach(name -> System.setProperty(name, "true"));
    System.setIn(new ByteArrayInputStream((line + "\n").getBytes(UTF_8)));
    System.setErr(new PrintStream(printed, true, UTF_8));
    try {
      command.run();
    } finally {
      terminals.forEach(System::clearProperty);
      System.setIn(in);
      System.setErr(original);
    }
    return printed.toString(UTF_8).replaceAll("\\s+", " ");
  }

  @Test
  void loadStoresExactlyWhatScanPrinted() throws IOException {
    List<byte[]> values = new ArrayList<>(List.of(new byte[] {0, -1}, new byte[400 << 10]));
    for (String text :
        List.of(
            "",
            "é\n",
            "\"quoted\"",
            "1.50",
            "null",
            " 1",
            "{ \"a\":1,\"a\":[\"\\ud800}\"]}",
            "[]")) {
      values.add(text.getBytes(UTF_8));
    }
    try (Kringle node = start()) {
      for (int i = 0; i < values.size(); i++) {
        Optional<String> type = i % 2 == 0 ? Optional.of("a/b") : Optional.empty();
        node.store()
            .put("k\n" + i, values.get(i), WriteCondition.NONE, type.map(any -> HOUR), type)
            .await();
      }
      Path file =
          Files.writeString(directory.resolve("all.jsonl"), run(Exit.DONE, node, "scan", "--json"));
      for (int i = 0; i < values.size(); i++) {
        node.store().delete("k\n" + i).await();
      }

      run(Exit.DONE, node, "load", file.toString());

      for (int i = 0; i < values.size(); i++) {
        StoreEntry entry = node.store().get("k\n" + i).await();
        assertThat(entry.value()).contains(values.get(i));
        assertThat(entry.contentType()).isEqualTo(Optional.ofNullable(i % 2 == 0 ? "a/b" : null));
        assertThat(entry.timeToLive().filter(ttl -> ttl.toMinutes() > 50).isPresent())
            .isEqualTo(i % 2 == 0);
      }
    }
  }

  @Test
  void cachesAreBackedUpOnlyOnRequest() {
    try (Kringle node = start()) {
      node.caches().cache("prices", String.class).put("apple", "5").await();
      String file = directory.resolve("ring.backup").toString();

      assertThat(run(0, node, "backup", file)).contains(" 0 other items");
      assertThat(run(0, node, "backup", file, "--caches")).doesNotContain(" 0 other items");
    }
  }
}
