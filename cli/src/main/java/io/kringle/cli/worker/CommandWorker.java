package io.kringle.cli.worker;

import com.fasterxml.jackson.databind.JsonNode;
import io.kringle.DurationText;
import io.kringle.KringleQueue;
import io.kringle.cli.client.EventStreamReader;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.client.Query;
import io.kringle.cli.client.ReconnectingStream;
import io.kringle.cli.support.JsonValues;
import io.kringle.node.config.NodeConfig;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Work that a node hands to this process over a stream: each piece is done by a command, and the
 * node is told what came of it. A command ends when the node says that its request is over, or when
 * the stream breaks off: the node has counted it as failed then.
 *
 * <p>Invariant: the node hands over work only when a slot is free, so that no timeout runs before
 * its command starts. For that the stream is opened with {@code confirm}, and every piece of work
 * is answered after its command has exited, even if it is over.
 */
public final class CommandWorker {
  private static final Executor AFTER_BACKOFF =
      CompletableFuture.delayedExecutor(500, TimeUnit.MILLISECONDS);

  private final NodeClient http;
  private final Kind kind;
  private final String name;
  private final List<String> command;
  private final Function<JsonNode, Map<String, String>> environment;
  private final ExecutorService runs;
  private final int concurrency;

  /** Has a permit for each slot in which no command runs. */
  private final Semaphore slots;

  /** By the paths of their answers, from when they are handed over until they have ended. */
  private final Map<String, CommandRun> open = new ConcurrentHashMap<>();

  /** Where the node is told; that of the stream that is open. */
  private volatile String answers = "";

  /** Is at zero while no stream is open. */
  private volatile CountDownLatch streamEnded = new CountDownLatch(0);

  private volatile boolean isStopping;

  /** What the commands do. */
  public enum Kind {
    /** They answer requests: without their output they have failed. */
    SERVING(NodeConfig.MAX_VALUE_BYTES),

    /** They run tasks: those are done, whatever becomes of the output. */
    WORKING_ON(KringleQueue.MAX_RESULT_BYTES);

    private final int maxOutput;

    Kind(int maxOutput) {
      this.maxOutput = maxOutput;
    }
  }

  /**
   * Work for a node.
   *
   * @param name of the service or the queue
   * @param concurrency how many commands run at a time; one that is still ending counts
   * @param environment of the command, by what the node says of a piece of work
   */
  public CommandWorker(
      NodeClient http,
      Kind kind,
      String name,
      int concurrency,
      List<String> command,
      Function<JsonNode, Map<String, String>> environment) {
    this.http = http;
    this.kind = kind;
    this.name = name;
    this.command = command;
    this.environment = environment;
    this.concurrency = concurrency;
    this.slots = new Semaphore(concurrency);
    this.runs =
        Executors.newFixedThreadPool(
            concurrency,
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
  public int forever(String path, Query query, Duration grace) throws InterruptedException {
    query.add("concurrency", Optional.of(concurrency));
    query.add("confirm", Optional.of(true));
    Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(grace), "kringle-finish"));
    try {
      return new ReconnectingStream(http, path + query, request -> request, this::take)
          .asLongAs(
              () -> {
                endCommands();
                // The next stream starts with all slots free.
                slots.acquireUninterruptibly(concurrency);
                slots.release(concurrency);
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
        answers = ReconnectingStream.json(event).path("answers").asText();
        streamEnded = new CountDownLatch(1);
        String what = kind == Kind.SERVING ? "serving" : "working on";
        System.err.println("kringle: " + what + " '" + name + "' at " + http.base());
      }
      case "request", "task" -> {
        JsonNode work = ReconnectingStream.json(event);
        CommandRun run = new CommandRun(command, environment.apply(work), JsonValues.value(work));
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
    slots.acquireUninterruptibly();
    try {
      run.run(kind.maxOutput)
          .ifPresentOrElse(output -> send(answer, output), () -> tooMuch(answer));
    } catch (CommandRun.FailedException failed) {
      // The command's standard error has been printed already.
      System.err.println(
          run.isOver()
              ? "kringle: a command was ended: its time was up, it was cancelled, or the node is"
                  + " gone"
              : "kringle: " + failed.getMessage());
      sendFailure(answer, failed.reason());
    } catch (InterruptedException ended) {
      Thread.currentThread().interrupt();
    } finally {
      open.remove(answer);
      slots.release();
    }
  }

  private void tooMuch(String answer) {
    String reason = "the command printed more than " + kind.maxOutput + " bytes";
    if (kind == Kind.SERVING) {
      System.err.println("kringle: " + reason);
      sendFailure(answer, reason);
    } else {
      System.err.println("kringle: " + reason + ": its task is done, without a result");
      send(answer, new byte[0]);
    }
  }

  private void sendFailure(String answer, String reason) {
    send(answer + "?failed", reason.getBytes(StandardCharsets.UTF_8));
  }

  /**
   * Sends an answer, and retries for as long as its stream is open: the node keeps the slot
   * occupied until then. Work of a stream that has ended counts as failed already.
   */
  private void send(String path, byte[] body) {
    if (streamEnded.getCount() == 0 || !path.startsWith(answers + "/")) {
      return;
    }
    HttpRequest request = http.request(path).POST(BodyPublishers.ofByteArray(body)).build();
    var unused =
        http.sendAsync(request)
            .whenComplete(
                (response, failure) -> {
                  if (response == null
                      || response.statusCode() >= 500
                      || response.statusCode() == 429) {
                    AFTER_BACKOFF.execute(() -> send(path, body));
                  } else if (response.statusCode() != 204 && response.statusCode() != 404) {
                    rejected(path, NodeClient.problem(response));
                  }
                });
  }

  /** An answer that the node does not accept, such as one above its size limit, is a failure. */
  private void rejected(String path, String problem) {
    String reason = "the node rejected the answer of the command: " + problem;
    System.err.println("kringle: " + reason);
    if (!path.contains("?")) {
      sendFailure(path, reason);
    }
  }
}
