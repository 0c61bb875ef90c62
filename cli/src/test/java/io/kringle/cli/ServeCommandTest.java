package io.kringle.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.CallOptions;
import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.KringleService;
import io.kringle.ServiceException;
import io.kringle.cli.support.Exit;
import io.kringle.testkit.Await;
import io.kringle.testkit.JvmNode;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Commands that are services: {@code serve} in a process of its own, and {@code call}. */
@Tag("long")
class ServeCommandTest {
  private static Kringle node;

  @TempDir Path directory;
  private final List<Process> running = new ArrayList<>();

  @BeforeAll
  static void startOne() {
    node = Kringle.builder().http("127.0.0.1:0").startAndWait();
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @AfterEach
  void endAll() throws InterruptedException {
    for (Process each : running) {
      each.destroy();
      each.waitFor();
    }
  }

  private static String url() {
    return "http://" + node.httpEndpoint().orElseThrow();
  }

  private Path serve(String... arguments) throws IOException {
    Path log = Files.createTempFile(directory, "serve", ".log");
    List<String> all = new ArrayList<>(List.of("serve", "--node", url()));
    all.addAll(Arrays.asList(arguments));
    running.add(JvmNode.launch(log, Main.class.getName(), all));
    Await.await().until(() -> Files.readString(log).contains("serving"));
    return log;
  }

  private static KringleService<byte[], byte[]> service(String name) {
    return node.services().service(name, byte[].class, byte[].class);
  }

  private static String ask(String service, String request) {
    return new String(
        Await.join(
            service(service).call("a key", request.getBytes(UTF_8), CallOptions.timeout("1m"))),
        UTF_8);
  }

  private static String refusal(String service, CallOptions how) {
    return Await.join(
        service(service)
            .call("k", new byte[0], how)
            .handle((answer, failure) -> ((KringleException) failure).getMessage()));
  }

  @Test
  void theCommandGetsTheRequestAndItsOutputIsTheAnswer() throws IOException {
    Path count = directory.resolve("count");
    serve(
        "shout",
        "--deduplicate",
        "1h",
        "--",
        "sh",
        "-c",
        "echo >> '" + count + "'; tr a-z A-Z; printf \" $KRINGLE_KEY\"");
    for (int i = 0; i < 3; i++) {
      byte[] answer =
          Await.join(
              service("shout")
                  .call(
                      "a key",
                      "hello".getBytes(UTF_8),
                      CallOptions.timeout("1m").idempotencyKey("order 1")));
      assertThat(answer).asString(UTF_8).isEqualTo("HELLO a key");
    }
    assertThat(count).hasSize(1);
    String large = "ü".repeat(200_000);
    assertThat(ask("shout", large)).isEqualTo(large + " a key");

    StringWriter err = new StringWriter();
    assertThat(
            Main.execute(
                new PrintWriter(err, true),
                new PrintWriter(err, true),
                "call",
                "shout",
                "any key",
                "hello",
                "--node",
                url()))
        .isEqualTo(Exit.DONE);
    assertThat(
            Main.execute(
                new PrintWriter(err, true),
                new PrintWriter(err, true),
                "call",
                "none",
                "any key",
                "hello",
                "--node",
                url()))
        .isEqualTo(Exit.NOT_FOUND);
    assertThat(err.toString())
        .contains("no process hosts the service 'none'")
        .doesNotContain("\tat ");
  }

  @Test
  void commandFailureIsReportedToCaller() throws IOException {
    serve("broken", "--", "sh", "-c", "echo no flour >&2; exit 3");
    assertThat(refusal("broken", CallOptions.timeout("1m")))
        .contains("the command exited with 3: no flour");

    Throwable nul =
        Await.join(
            service("broken")
                .call("a\0b", new byte[0], CallOptions.timeout("1m"))
                .handle((answer, failure) -> failure));
    assertThat(nul).hasMessageContaining("$KRINGLE_KEY cannot contain a NUL character");
    assertThat(refusal("broken", CallOptions.timeout("1m"))).contains("the command exited with 3");
  }

  @Test
  void exitCode65ReportsAnExpectedError() throws IOException {
    serve("stock", "--", "sh", "-c", "cat; exit 65");
    assertThatThrownBy(
            service("stock")
                    .call("k", "sold-out\nnone\nleft".getBytes(UTF_8), CallOptions.timeout("1m"))
                ::await)
        .isInstanceOfSatisfying(
            ServiceException.class,
            error -> {
              assertThat(error.code()).isEqualTo("sold-out");
              assertThat(error.body(byte[].class)).asString(UTF_8).isEqualTo("none\nleft");
            });
    assertThat(refusal("stock", CallOptions.timeout("1m"))).contains("is not an error code");
    StringWriter err = new StringWriter();
    assertThat(
            Main.execute(
                new PrintWriter(err, true),
                new PrintWriter(err, true),
                "call",
                "stock",
                "k",
                "sold-out",
                "--timeout",
                "50s",
                "--node",
                url()))
        .isEqualTo(Exit.SERVICE_ERROR);
    assertThat(err.toString()).contains("the service reported the error 'sold-out'");
  }

  @Test
  void timeoutKillsCommandAndItsChildProcesses() throws IOException {
    Path began = directory.resolve("began");
    Path log = serve("slow", "--", "sh", "-c", "sleep 1000 & echo $! > " + began + "; wait");
    assertThat(refusal("slow", CallOptions.timeout("3s"))).isNotEmpty();
    Await.await().until(() -> Files.readString(log).contains("a command was terminated"));
    long sleeper = Long.parseLong(Files.readString(began).strip());
    Await.await().until(() -> ProcessHandle.of(sleeper).filter(ProcessHandle::isAlive).isEmpty());
  }
}
