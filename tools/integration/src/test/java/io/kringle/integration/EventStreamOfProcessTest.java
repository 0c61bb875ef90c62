package io.kringle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.cli.Main;
import io.kringle.ring.Endpoint;
import io.kringle.testkit.Await;
import io.kringle.testkit.JvmNode;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Event streams with a reader or a node that is not there all the time. */
@Tag("long")
class EventStreamOfProcessTest {

  /** More than a node's heap has room for. */
  private static final int LARGE_MESSAGES = 400;

  private static final int LARGE = 800 * 1024;

  @TempDir static Path directory;
  private static Processes processes;
  private static JvmNode node;

  /** Counts the messages that a stream has delivered, and those that it has reported as missed. */
  private static final class Tally {
    private final BufferedReader events;
    int heard;
    long missed;

    Tally(BufferedReader events) {
      this.events = events;
    }

    void readEvent() throws IOException {
      for (long before = heard + missed; heard + missed == before; ) {
        String line = events.readLine();
        assertThat(line).as("the next line of the stream").isNotNull();
        heard += line.equals("event: message") ? 1 : 0;
        if (line.contains("\"missed\":")) {
          missed += Long.parseLong(line.replaceAll(".*\"missed\":(\\d+).*", "$1"));
        }
      }
    }
  }

  @BeforeAll
  static void startOne() {
    processes = new Processes(directory);
    node = processes.start("a");
  }

  @AfterAll
  static void killAll() {
    processes.close();
  }

  @Test
  void slowReaderUsesBoundedMemoryAndIsToldOfMissedMessages() throws IOException {
    Endpoint at = Endpoint.parse(node.http());
    byte[] large = new byte[LARGE];
    Arrays.fill(large, (byte) 'x');
    try (Socket slow = new Socket(at.host(), at.port())) {
      slow.setSoTimeout(Await.millis());
      slow.getOutputStream()
          .write(
              "GET /v1/topics/large?allow-gaps HTTP/1.1\r\nHost: localhost\r\n\r\n"
                  .getBytes(StandardCharsets.UTF_8));
      BufferedReader events =
          new BufferedReader(
              new InputStreamReader(slow.getInputStream(), StandardCharsets.UTF_8), 1 << 16);
      assertThat(events.readLine()).startsWith("HTTP/1.1 200");
      Web web = new Web(node);
      Tally tally = new Tally(events);
      for (int i = 1; i <= LARGE_MESSAGES; i++) {
        assertThat(
                Web.send(web.at("/v1/topics/large").POST(BodyPublishers.ofByteArray(large)))
                    .statusCode())
            .isEqualTo(202);
        // The node disconnects a reader that takes nothing for a minute, and a busy machine needs
        // longer for this loop.
        if (i % 25 == 0) {
          tally.readEvent();
        }
      }

      while (tally.heard + tally.missed < LARGE_MESSAGES) {
        tally.readEvent();
      }
      assertThat(tally.heard + tally.missed).isEqualTo(LARGE_MESSAGES);
      assertThat(tally.heard)
          .as("what is kept, which is 64 MiB, and a little more")
          .isBetween(60, 130);
    }
    assertThat(node.isAlive()).isTrue();
  }

  @Test
  void theSubscribeCommandSurvivesARestartOfItsNode() throws IOException, InterruptedException {
    JvmNode first = processes.start("c");
    Process subscriber =
        JvmNode.launch(
            directory.resolve("subscriber.err"),
            Main.class.getName(),
            List.of("subscribe", "t", "--node", "http://" + first.http()));
    try {
      BlockingQueue<String> heard = new LinkedBlockingQueue<>();
      Thread reader =
          new Thread(
              () -> subscriber.inputReader(StandardCharsets.UTF_8).lines().forEach(heard::add),
              "subscriber");
      reader.setDaemon(true);
      reader.start();
      publishUntilHeard(new Web(first), "before", heard);

      first.kill();
      Web web = new Web(processes.start("c", "--listen", first.listen(), "--http", first.http()));

      List<String> meanwhile = List.of("one", "two", "three");
      meanwhile.forEach(text -> web.post("/v1/topics/t", text));
      for (String text : meanwhile) {
        String next = Await.next(heard);
        while ("before".equals(next)) {
          next = Await.next(heard);
        }
        assertThat(next).isEqualTo(text);
      }
      assertThat(directory.resolve("subscriber.err"))
          .content()
          .contains("lost the connection")
          .contains("resuming after message");
    } finally {
      subscriber.destroyForcibly().waitFor();
    }
  }

  @Test
  void theSubscribeCommandAcknowledgesWhatItPrints() throws IOException, InterruptedException {
    Path roomForTwo =
        Files.writeString(directory.resolve("two.conf"), "kringle.http-gateway.event-buffer = 2");
    JvmNode narrow = processes.start("b", "--config", roomForTwo.toString());
    Web web = new Web(narrow);
    for (int i = 1; i <= 7; i++) {
      web.post("/v1/topics/t", "message " + i);
    }
    for (List<String> as : List.of(List.of("--durable", "d"), List.of("--group", "g"))) {
      List<String> command =
          new ArrayList<>(
              List.of("subscribe", "t", "--from", "oldest", "--node", "http://" + narrow.http()));
      command.addAll(as);
      Process subscriber =
          JvmNode.launch(directory.resolve("narrow.err"), Main.class.getName(), command);
      try (BufferedReader lines = subscriber.inputReader(StandardCharsets.UTF_8)) {
        for (int i = 1; i <= 7; i++) {
          assertThat(lines.readLine()).isEqualTo("message " + i);
        }
      } finally {
        subscriber.destroyForcibly().waitFor();
      }
    }
  }

  @Test
  void theSubscribeCommandPrintsMessagesByteForByte() throws IOException, InterruptedException {
    Web web = new Web(node);
    byte[] bytes = {'a', '\r', 'b', '\r', '\n', (byte) 0xff, 0, 'c'};
    Web.send(web.at("/v1/topics/bytes").POST(BodyPublishers.ofByteArray(bytes)));
    web.post("/v1/topics/bytes", "d\re");
    Process subscriber =
        JvmNode.launch(
            directory.resolve("bytes.err"),
            Main.class.getName(),
            List.of("subscribe", "bytes", "--from", "oldest", "--node", "http://" + node.http()));
    try {
      assertThat(subscriber.getInputStream().readNBytes(bytes.length)).isEqualTo(bytes);
      assertThat(subscriber.getInputStream().readNBytes(5))
          .isEqualTo("\nd\re\n".getBytes(StandardCharsets.UTF_8));
    } finally {
      subscriber.destroyForcibly().waitFor();
    }
  }

  @Test
  void theWatchCommandPrintsChanges() throws IOException, InterruptedException {
    Process watcher =
        JvmNode.launch(
            directory.resolve("watcher.err"),
            Main.class.getName(),
            List.of("watch", "--prefix", "k", "--node", "http://" + node.http()));
    try (BufferedReader lines = watcher.inputReader(StandardCharsets.UTF_8)) {
      Web web = new Web(node);
      Web.send(web.at("/v1/kv/k1").PUT(BodyPublishers.ofString("one")));
      assertThat(lines.readLine()).isEqualTo("1\tk1\tone");
      Web.send(web.at("/v1/kv/k1").DELETE());
      assertThat(lines.readLine()).isEqualTo("2\tk1\tdeleted");
    } finally {
      watcher.destroyForcibly().waitFor();
    }
  }

  private static void publishUntilHeard(Web node, String text, BlockingQueue<String> heard) {
    Await.await()
        .until(() -> {
          node.post("/v1/topics/t", text);
          return text.equals(heard.poll(500, TimeUnit.MILLISECONDS));
        });
  }
}
