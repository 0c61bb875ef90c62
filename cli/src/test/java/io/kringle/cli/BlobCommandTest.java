package io.kringle.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.BlobInfo;
import io.kringle.BlobOptions;
import io.kringle.Kringle;
import io.kringle.StoreWrite;
import io.kringle.cli.support.Exit;
import io.kringle.testkit.Await;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the commands for blobs, and their backup, against real nodes. */
@Isolated("it captures the output of commands")
@Timeout(120)
@Tag("long")
final class BlobCommandTest {
  private final byte[] content = new byte[100_000];
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();
  @TempDir Path directory;
  private Path file;
  private OutputStream alsoOut = OutputStream.nullOutputStream();

  @BeforeEach
  void writeFile() throws IOException {
    new Random(1).nextBytes(content);
    file = Files.write(directory.resolve("model.bin"), content);
  }

  private static Kringle start() {
    return Kringle.builder().name("oven").tags("gpu").http("127.0.0.1:0").startAndWait();
  }

  /** Runs a command whose standard input is the content, and returns its standard output. */
  private String run(int exit, Kringle node, Object... arguments) {
    return run(exit, List.of(node), arguments);
  }

  private String run(int exit, List<Kringle> nodes, Object... arguments) {
    List<String> all = new ArrayList<>();
    List.of(arguments).forEach(argument -> all.add(argument.toString()));
    List<String> addresses = nodes.stream().map(node -> node.httpEndpoint().orElseThrow()).toList();
    all.addAll(List.of("--node", String.join(",", addresses)));
    InputStream originalIn = System.in;
    PrintStream originalOut = System.out;
    PrintStream originalErr = System.err;
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    err.reset();
    System.setIn(new ByteArrayInputStream(content));
    System.setOut(
        new PrintStream(out, true, UTF_8) {
          @Override
          public void write(byte[] bytes, int offset, int length) {
            super.write(bytes, offset, length);
            new PrintStream(alsoOut, false, UTF_8).write(bytes, offset, length);
          }
        });
    System.setErr(new PrintStream(err, true, UTF_8));
    try {
      PrintWriter errors = new PrintWriter(err, true, UTF_8);
      int actual = Main.execute(errors, errors, all.toArray(String[]::new));
      assertThat(actual).as(err.toString(UTF_8)).isEqualTo(exit);
    } finally {
      System.setIn(originalIn);
      System.setOut(originalOut);
      System.setErr(originalErr);
    }
    return out.toString(UTF_8).strip();
  }

  @Test
  void aFileGoesToTheNextNodeIfOneCannotWriteBlobs() throws IOException {
    Path data = directory.resolve("data");
    try (Kringle broken =
            Kringle.builder()
                .name("cellar")
                .set("data", data.toString())
                .http("127.0.0.1:0")
                .startAndWait();
        Kringle healthy = start()) {
      Files.createFile(data.resolve("blobs"));

      run(Exit.UNAVAILABLE, List.of(broken, healthy), "blob", "put", "-");
      assertThat(err.toString(UTF_8)).contains("the node cellar", "put through another node");

      String id = run(0, List.of(broken, healthy), "blob", "put", file).strip();
      assertThat(healthy.blobs().info(id).await().length()).isEqualTo(content.length);
    }
  }

  @Test
  void aFileIsStoredFetchedPushedAndDeleted() {
    Path copy = directory.resolve("copy.bin");
    try (Kringle node = start()) {
      String id = run(Exit.DONE, node, "blob", "put", file, "--name", "models/a", "--copies", 1);
      assertThat(id).matches("[0-9a-f]{64}");
      assertThat(run(Exit.DONE, node, "blob", "put", "-", "--copies", 1, "--json"))
          .contains("\"id\":\"" + id);
      run(Exit.USAGE, node, "blob", "put", file, "--copies", 0);

      assertThat(run(Exit.DONE, node, "blob", "get", "models/a", copy, "--json"))
          .isEqualTo("{\"id\":\"" + id + "\",\"length\":100000}");
      assertThat(copy).hasBinaryContent(content);
      assertThat(run(Exit.DONE, node, "blob", "list"))
          .matches(id + " +98 KiB +1 copy .*Z  models/a");
      assertThat(run(Exit.DONE, node, "blob", "push", id, "--tag", "gpu")).startsWith("oven: ok");
      run(Exit.NOT_FOUND, node, "blob", "push", id, "--tag", "tpu");

      run(Exit.DONE, node, "blob", "pin", id);
      assertThat(run(Exit.DONE, node, "blob", "stat", id))
          .containsPattern("oven +7/7 +durable copy, pinned");
      run(Exit.DONE, node, "blob", "unpin", id);
      assertThat(run(Exit.DONE, node, "blob", "stat", id, "--json")).contains("\"pinned\":false");

      run(Exit.DONE, node, "blob", "delete", "models/a");
      run(Exit.NOT_FOUND, node, "blob", "get", id, directory.resolve("gone"));
      assertThat(directory.toFile().list()).containsExactlyInAnyOrder("model.bin", "copy.bin");
    }
  }

  /** The blob is replaced before its content is read, while it is, and after all blobs are. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1 << 20, 24 << 20})
  void aBlobThatIsReplacedDuringABackupIsRestoredInOneOfItsVersions(int afterBytes)
      throws IOException {
    byte[] old = new byte[24 << 20];
    ByteArrayOutputStream backup = new ByteArrayOutputStream();
    try (Kringle node = start()) {
      BlobOptions model = BlobOptions.DEFAULT.name("model");
      String oldId = node.blobs().put(new ByteArrayInputStream(old), model).await().id();
      alsoOut =
          new FilterOutputStream(backup) {
            @Override
            public void write(byte[] bytes, int offset, int length) {
              if (backup.size() <= afterBytes && backup.size() + length > afterBytes) {
                node.blobs().put(file, model).await();
                node.blobs().delete(oldId).await();
              }
              backup.write(bytes, offset, length);
            }
          };
      run(Exit.DONE, node, "backup", "-", "--blobs");
    }
    Path saved = Files.write(directory.resolve("ring.backup"), backup.toByteArray());
    alsoOut = OutputStream.nullOutputStream();

    try (Kringle node = start()) {
      run(Exit.DONE, node, "restore", saved);

      Path copy = directory.resolve("copy.bin");
      node.blobs().get("model", copy).await();
      assertThat(Arrays.hashCode(Files.readAllBytes(copy)))
          .isIn(Arrays.hashCode(old), Arrays.hashCode(content));
    }
  }

  @Test
  void aBlobThatIsReplacedAtEveryPageDoesNotDefeatABackupWithTransactions() throws IOException {
    ByteArrayOutputStream backup = new ByteArrayOutputStream();
    try (Kringle node = start()) {
      List<StoreWrite> writes = List.of(StoreWrite.put("a", content), StoreWrite.put("b", content));
      node.store().commit(Map.of(), writes).await();
      alsoOut =
          new FilterOutputStream(backup) {
            private int versions;
            private String id = putVersion();

            private String putVersion() {
              InputStream version = new ByteArrayInputStream(new byte[++versions]);
              return node.blobs().put(version, BlobOptions.DEFAULT.name("model")).await().id();
            }

            // The second version appears between the list of blobs and the snapshots.
            @Override
            public void write(byte[] frame, int offset, int length) {
              if (frame[offset] == 'P' || (frame[offset] == 'C' && versions == 1)) {
                String old = id;
                id = putVersion();
                node.blobs().delete(old).await();
              }
              backup.write(frame, offset, length);
            }
          };
      run(Exit.DONE, node, "backup", "-", "--blobs");
      alsoOut = OutputStream.nullOutputStream();
      Path saved = Files.write(directory.resolve("ring.backup"), backup.toByteArray());

      assertThat(run(Exit.DONE, node, "backup", saved, "--verify"))
          .contains("2 records", "2 blobs");
    }
  }

  @Test
  void aPartialBackupNamesALostBlobAndSavesTheOthers() {
    Path names = directory.resolve("names.backup");
    Path partial = directory.resolve("partial.backup");
    String lost;
    try (Kringle node = start()) {
      lost =
          node.blobs()
              .put(new ByteArrayInputStream(new byte[100]), BlobOptions.DEFAULT)
              .await()
              .id();
      run(Exit.DONE, node, "backup", names, "--no-blobs");
    }
    try (Kringle node = start()) {
      run(Exit.DONE, node, "restore", names);
      node.blobs().put(file, BlobOptions.DEFAULT.name("model")).await();

      assertThat(run(Exit.DONE, node, "backup", partial, "--blobs", "--partial"))
          .contains("lacks the content of 1 blob: " + lost);
      assertThat(run(Exit.FAILED, node, "backup", partial, "--verify")).contains(lost);
    }
    try (Kringle node = start()) {
      assertThat(run(Exit.DONE, node, "restore", partial)).contains(lost);

      Path copy = directory.resolve("copy.bin");
      node.blobs().get("model", copy).await();
      assertThat(copy).hasBinaryContent(content);
    }
  }

  @Test
  void aFounderDoesNotWaitForBlobsToBecomeReady() {
    try (Kringle node = start()) {
      assertThat(node.health().await().problems()).noneMatch(line -> line.contains("blobs"));
    }
  }

  @Test
  void aNodeThatHasLeftDeletesItsBlobFiles() {
    Path data = directory.resolve("data");
    try (Kringle stays = start();
        Kringle leaves = Kringle.builder().data(data).seeds(stays.endpoint()).startAndWait()) {
      Await.await().until(() -> leaves.health().await().isReady());
      String id = leaves.blobs().put(file).await().id();
      assertThat(data.resolve("blobs").resolve(id + ".data")).exists();

      leaves.leave(true, Await.LIMIT).await();

      assertThat(data.resolve("blobs")).isEmptyDirectory();
      stays.blobs().get(id, directory.resolve("copy.bin")).await();
    }
  }

  @Test
  void backupIncludesBlobsUnlessToldOtherwise() {
    Path with = directory.resolve("with.backup");
    Path without = directory.resolve("without.backup");
    Path copy = directory.resolve("copy.bin");
    BlobInfo model;
    try (Kringle node = start()) {
      model = node.blobs().put(file, BlobOptions.DEFAULT.name("model").copies(2)).await();
      node.blobs().put(InputStream.nullInputStream(), BlobOptions.DEFAULT.name("empty")).await();
      run(Exit.DONE, node, "backup", without, "--no-blobs");
      assertThat(run(Exit.DONE, node, "backup", without, "--verify"))
          .contains("only the description of 2 blobs")
          .doesNotContain("complete");
      assertThat(run(Exit.DONE, node, "backup", with)).contains("2 blobs");
      assertThat(run(Exit.DONE, node, "backup", with, "--verify", "--json"))
          .contains("\"blobs\":2");
    }
    try (Kringle node = start()) {
      assertThat(run(Exit.DONE, node, "restore", with)).contains("2 blobs");
      assertThat(node.blobs().get("model", copy).await()).isEqualTo(model);
      assertThat(copy).hasBinaryContent(content);
      assertThat(node.blobs().get("empty", copy).await().length()).isZero();

      node.blobs().delete("empty").await();
      assertThat(run(Exit.DONE, node, "restore", with)).endsWith("nothing was written");
    }
    try (Kringle node = start()) {
      run(Exit.DONE, node, "restore", without);
      assertThat(err.toString(UTF_8)).contains("2 blobs (98 KiB) was not in the backup");

      run(Exit.DONE, node, "blob", "put", file);
      run(Exit.DONE, node, "blob", "get", "model", copy);
      assertThat(copy).hasBinaryContent(content);
    }
  }
}
