package io.kringle.cli.blobs;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.cli.client.NodeClient;
import io.kringle.cli.support.CommandFailure;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Runs transfers that fail half-way against a scripted server. */
@Timeout(60)
@Tag("integration")
final class BrokenTransferTest {
  private static final int LENGTH = 100_000;

  private final ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
  private final String address = "http://127.0.0.1:" + server.getLocalPort();
  @TempDir Path directory;

  BrokenTransferTest() throws IOException {}

  @AfterEach
  void closeServer() throws IOException {
    server.close();
  }

  /** Sends a response, if any, to one connection, and returns all that the client has sent. */
  private CompletableFuture<String> serve(String response) {
    return CompletableFuture.supplyAsync(
        () -> {
          try (Socket client = server.accept()) {
            char first = (char) client.getInputStream().read();
            if (!response.isEmpty()) {
              client.getOutputStream().write(response.getBytes(US_ASCII));
              client.shutdownOutput();
            }
            return first + new String(client.getInputStream().readAllBytes(), US_ASCII);
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        },
        task -> new Thread(task).start());
  }

  private String failureOf(String... arguments) {
    List<String> all = new ArrayList<>(List.of(arguments));
    all.add("--node=" + address);
    List<Exception> failures = new ArrayList<>();
    new CommandLine(new BlobCommand())
        .setExecutionExceptionHandler((failure, line, parsed) -> failures.add(failure) ? 1 : 0)
        .execute(all.toArray(String[]::new));
    assertThat(failures).singleElement().isInstanceOf(CommandFailure.class);
    return failures.get(0).getMessage();
  }

  @Test
  void aShortBodyLeavesTheOldFileAndNothingElse() throws IOException {
    Path target = Files.writeString(directory.resolve("model"), "old");
    var _ = serve("HTTP/1.1 200 OK\r\nContent-Length: 10\r\n\r\nshort");

    assertThat(failureOf("get", "model", target.toString())).contains("of 10 bytes");

    assertThat(target).hasContent("old");
    assertThat(directory.toFile().list()).containsExactly("model");
  }

  @Test
  void aPushFailsIfOneNodeFails() {
    String done = "event: done\ndata: {\"id\":\"a\",\"nodes\":3,\"failed\":1}\n\n";
    var _ = serve("HTTP/1.1 200 OK\r\n\r\n" + done);

    assertThat(failureOf("push", "model")).isEqualTo("1 of 3 nodes did not get the blob");
  }

  @Test
  void aPushFailsIfItsResultsAreCutOff() {
    var _ = serve("HTTP/1.1 200 OK\r\n\r\n");

    assertThat(failureOf("push", "model")).contains("closed the connection");
  }

  @ParameterizedTest
  @ValueSource(ints = {LENGTH / 2, LENGTH, LENGTH + 1})
  void aFileThatChangesIsNeverSentCompletely(int newLength) throws IOException {
    Path file = Files.write(directory.resolve("model"), new byte[LENGTH]);
    Files.setLastModifiedTime(file, FileTime.fromMillis(0));
    CompletableFuture<String> request = serve("");
    BlobClient blobs = new BlobClient(new NodeClient(URI.create(address)));
    try (InputStream in = new UnchangedFileStream(Files.newInputStream(file), file)) {
      Files.write(file, new byte[newLength]);

      assertThatThrownBy(
              () -> blobs.put(in, LENGTH, Optional.empty(), Optional.empty(), sent -> {}))
          .isInstanceOf(CommandFailure.class)
          .hasMessageContaining("changed while it was read");
    }
    assertThat(request.join().chars().filter(each -> each == 0).count()).isLessThan(LENGTH);
  }

  @Test
  void aStreamThatFailsIsSentWithoutTheLastChunk() {
    CompletableFuture<String> request = serve("");
    BlobClient blobs = new BlobClient(new NodeClient(URI.create(address)));
    InputStream broken =
        new InputStream() {
          @Override
          public int read() throws IOException {
            return read(new byte[1], 0, 1);
          }

          @Override
          public int read(byte[] bytes, int offset, int length) throws IOException {
            throw new IOException("bad sector");
          }
        };

    assertThatThrownBy(() -> blobs.put(broken, 0, Optional.empty(), Optional.empty(), sent -> {}))
        .hasMessageContaining("nothing was stored: bad sector");
    assertThat(request.join()).doesNotEndWith("\r\n0\r\n\r\n");
  }
}
