package io.kringle.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.kringle.DurationText;
import io.kringle.KringleQueue;
import io.kringle.node.NodeConfig;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Work that a node hands to this process over a stream: each piece is done by a command, and the
 * node is told what came of it. A command ends when the node says that its request is over, or when
 * the stream breaks off: the node has counted it as failed then.
 */
final class CommandWork {
  private final HttpNode http;
  private final Kind kind;
  private final String name;
  private final List<String> command;
  private final Function<JsonNode, Map<String, String>> environment;
  private final ExecutorService runs;

  /** By the paths of their answers, from when they are handed over until they have ended. */
  private final Map<String, CommandRun> open = new ConcurrentHashMap<>();

  /** Where the node is told; that of the stream that is open. */
  private volatile String answers = "";

  /** Is at zero while no stream is open. */
  private volatile CountDownLatch streamEnded = new CountDownLatch(0);

  private volatile boolean isStopping;

  /** What the commands do. */
  enum Kind {
    /** They answer requests: without their output they have failed. */
    SERVING(NodeConfig.MAX_VALUE_BYTES),

    /** They run tasks: those are done, whatever becomes of the output. */
    WORKING_ON(KringleQueue.MAX_RESULT_BYTES);

    private final int mostOutput;

    Kind(int mostOutput) {
      this.mostOutput = mostOutput;
    }
  }

  /**
   * Work for a node.
   *
   * @param name of the service or the queue
   * @param atOnce how many commands run at a time; one that is still ending counts
   * @param environment of the command, by what the node says of a piece of work
   */
  CommandWork(
      HttpNode http,
      Kind kind,
      String name,
      int atOnce,
      List<String> command,
      Function<JsonNode, Map<String, String>> environment) {
    this.http = http;
    this.kind = kind;
    this.name = name;
    this.command = command;
    this.environment = environment;
    this.runs =
        Executors.newFixedThreadPool(
            atOnce,
            run -> {
              Thread thread = new Thread(run, "command");
              thread.setDaemon(true);
              return thread;
            });
  }

  /**
   * Works until this process is asked to end, also across a restart of the node.
   *
   * @param grace how long the commands that run then may go on
   */
  int forever(String path, Duration grace) throws InterruptedException {
    Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(grace), "kringle-finish"));
    try {
      return new Listening(http, path, request -> request, this::take)
          .asLongAs(
              () -> {
                endCommands();
                return !isStopping;
              });
    } finally {
      endCommands();
    }
  }

  private void endCommands() {
    open.values().forEach(CommandRun::end);
    streamEnded.countDown();
  }

  /** Takes no more work. The node ends the stream when it has all answers. */
  private void stop(Duration grace) {
    isStopping = true;
    try {
      if (streamEnded.getCount() > 0) {
        // If this is lost, the first piece of work that is handed back tells the node the same.
        var unused = http.sendAsync(http.request(answers).DELETE().build());
        System.err.println(
            "kringle: stopping; commands have " + DurationText.of(grace) + " to finish");
      }
      if (!streamEnded.await(grace.toMillis(), TimeUnit.MILLISECONDS)) {
        endCommands();
      }
      runs.shutdown();
      runs.awaitTermination(CommandRun.GRACE.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException hurried) {
      Thread.currentThread().interrupt();
    } finally {
      open.values().forEach(CommandRun::kill);
    }
  }

  private void take(EventStreamReader.Event event) {
    String answer = answers + "/" + event.id();
    switch (event.type()) {
      case "serving" -> {
        answers = Listening.json(event).path("answers").asText();
        streamEnded = new CountDownLatch(1);
        String what = kind == Kind.SERVING ? "serving" : "working on";
        System.err.println("kringle: " + what + " '" + name + "' at " + http.base());
      }
      case "request", "task" -> {
        JsonNode work = Listening.json(event);
        CommandRun run = new CommandRun(command, environment.apply(work), Output.value(work));
        open.put(answer, run);
        if (isStopping) {
          handBack(answer);
        } else {
          runs.execute(() -> handle(answer, run));
        }
      }
      case "over" -> Optional.ofNullable(open.get(answer)).ifPresent(CommandRun::end);
      default -> {} // Of a newer node.
    }
  }

  private void handBack(String answer) {
    open.remove(answer);
    send(answer + "?returned", new byte[0]);
  }

  private void handle(String answer, CommandRun run) {
    if (isStopping) {
      handBack(answer);
      return;
    }
    try {
      Optional<byte[]> output = run.run(kind.mostOutput);
      if (output.isEmpty()) {
        tooMuch(answer);
      } else if (!run.isOver()) {
        send(answer, output.get());
      }
    } catch (CommandRun.FailedException failed) {
      if (run.isOver()) {
        System.err.println(
            "kringle: a command was ended: its time was up, it was cancelled, or the node is gone");
      } else {
        fail(answer, String.valueOf(failed.getMessage()));
      }
    } catch (InterruptedException ended) {
      Thread.currentThread().interrupt();
    } finally {
      open.remove(answer);
    }
  }

  private void tooMuch(String answer) {
    String why = "the command printed more than " + kind.mostOutput + " bytes";
    if (kind == Kind.SERVING) {
      fail(answer, why);
    } else {
      System.err.println("kringle: " + why + ": its task is done, without a result");
      send(answer, new byte[0]);
    }
  }

  private void fail(String answer, String why) {
    System.err.println("kringle: " + why);
    send(answer + "?failed", why.getBytes(StandardCharsets.UTF_8));
  }

  /** If the node is gone, it has counted this as failed. */
  private void send(String path, byte[] body) {
    HttpRequest request = http.request(path).POST(BodyPublishers.ofByteArray(body)).build();
    var unused =
        http.sendAsync(request)
            .thenAccept(response -> HttpNode.expect(response, 204))
            .exceptionally(
                failure -> {
                  Throwable why = failure.getCause() == null ? failure : failure.getCause();
                  System.err.println("kringle: an answer was lost: " + why.getMessage());
                  return null;
                });
  }
}
