package io.kringle.cli.worker;

import io.kringle.DurationText;
import io.kringle.KringleQueue;
import io.kringle.cli.client.EventStreamReader;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.client.NodeRequest;
import io.kringle.cli.client.ReconnectingStream;
import io.kringle.cli.support.ArgumentChecks;
import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.Terminal;
import io.kringle.common.io.DaemonThreads;
import io.kringle.http.model.JsonBytes;
import io.kringle.http.model.WorkJson;
import io.kringle.node.config.NodeConfig;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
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
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Runs a program for each call or task that a node sends over an event stream, and posts the
 * result. A command is terminated when the node cancels its work, or when the stream breaks, in
 * which case the node has already counted the work as failed.
 *
 * <p>Invariant: the node sends work only when a slot is free, so that no timeout runs before the
 * command starts. To that end the stream is opened with {@code confirm}, and a result is posted
 * after each command has exited, even for cancelled work.
 */
public final class CommandWorker {
  private static final Executor AFTER_BACKOFF =
      CompletableFuture.delayedExecutor(500, TimeUnit.MILLISECONDS);

  private final NodeClient client;
  private final Kind kind;

  private final WorkerOptions options;
  private final Function<EventStreamReader.Event, Input> parser;
  private final ExecutorService executor;
  private final CommandGuard guard = new CommandGuard();

  /** One permit for each additional command that may run. */
  private final Semaphore slots;

  /** The unfinished runs, by the path to which their result is posted. */
  private final Map<String, CommandRun> active = new ConcurrentHashMap<>();

  /** The path under which the results of the current stream are posted. */
  private volatile String resultsPath = "";

  /** Is at zero while no stream is open. */
  private volatile CountDownLatch streamEnded = new CountDownLatch(0);

  /** Those of the current stream. Used only by the thread that reads the events. */
  private Optional<Heartbeats> heartbeats = Optional.empty();

  private volatile boolean isStopping;

  /** Why the program did not start. The worker then returns its work, and ends. */
  private volatile Optional<CommandFailure> startFailure = Optional.empty();

  /** The kind of work. */
  public enum Kind {
    /** Service calls, which fail if the output is too large. */
    CALLS(NodeConfig.MAX_VALUE_BYTES),

    /** Tasks, which fail for good if the output is too large. */
    TASKS(KringleQueue.MAX_RESULT_BYTES);

    private final int maxOutput;

    Kind(int maxOutput) {
      this.maxOutput = maxOutput;
    }
  }

  /**
   * The standard input and the additional environment variables of a command.
   *
   * @param timeout the time after which the node gives the work up
   * @param heartbeats whether output of the command counts as a heartbeat
   */
  public record Input(
      JsonBytes body, Map<String, String> environment, Duration timeout, boolean heartbeats) {}

  /** Creates a worker; {@code parser} extracts the input of a command from an event. */
  public CommandWorker(
      NodeClient client,
      Kind kind,
      WorkerOptions options,
      Function<EventStreamReader.Event, Input> parser) {
    ArgumentChecks.atLeast(1, "--concurrency", options.concurrency);
    Executables.require(options.command.get(0));
    this.client = client;
    this.kind = kind;

    this.options = options;
    this.parser = parser;
    this.slots = new Semaphore(options.concurrency);
    this.executor =
        Executors.newFixedThreadPool(options.concurrency, DaemonThreads.named("command"));
  }

  /** Works until the process is terminated, also across restarts of the node. */
  public int run(Supplier<NodeRequest> request) throws IOException, InterruptedException {
    // The watchdog needs a moment to start.
    var _ = guard.watchdog();
    Runtime.getRuntime().addShutdownHook(new Thread(this::stop, "kringle-finish"));
    try {
      return ReconnectingStream.read(
          () ->
              request
                  .get()
                  .param("needs", options.needs)
                  .param("concurrency", options.concurrency)
                  .flag("confirm", true)
                  .flag("heartbeats", true),
          this::onEvent,
          this::shouldReconnect);
    } finally {
      cancelAll();
      awaitCommands();
      guard.close();
    }
  }

  private boolean shouldReconnect() {
    cancelAll();
    // The next stream starts with all slots free.
    awaitCommands();
    if (startFailure.isPresent()) {
      throw startFailure.get();
    }
    return !isStopping;
  }

  private void awaitCommands() {
    slots.acquireUninterruptibly(options.concurrency);
    slots.release(options.concurrency);
  }

  private void cancelAll() {
    active.values().forEach(CommandRun::cancel);
    streamEnded.countDown();
  }

  /** Stops accepting work. The node ends the stream once it has all results. */
  private void stop() {
    isStopping = true;
    try {
      if (streamEnded.getCount() > 0) {
        // If this request is lost, the first returned work has the same effect.
        var _ = client.delete(resultsPath).exchangeAsync();
        Terminal.note(
            "kringle: stopping; commands have " + DurationText.of(options.grace) + " to finish");
      }
      if (!streamEnded.await(options.grace.toMillis(), TimeUnit.MILLISECONDS)) {
        cancelAll();
      }
      executor.shutdown();
      executor.awaitTermination(CommandRun.GRACE.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      active.values().forEach(CommandRun::kill);
    }
  }

  private void onEvent(EventStreamReader.Event event) {
    String resultPath = resultsPath + "/" + event.id();
    switch (event.type()) {
      case "serving" -> {
        resultsPath = event.as(WorkJson.Serving.class).answers();
        streamEnded = new CountDownLatch(1);
        heartbeats = Optional.of(Heartbeats.start(client, resultsPath, streamEnded));
        String activity = kind == Kind.CALLS ? "serving" : "working on";
        Terminal.note("kringle: " + activity + " '" + options.name + "' at " + client.base());
      }
      case "request", "task" -> {
        Input input = parser.apply(event);
        CommandRun run =
            new CommandRun(
                options.command,
                input.environment(),
                input.body().bytes().orElseThrow(),
                input.timeout());
        active.put(resultPath, run);
        if (isStopping) {
          returnWork(resultPath);
        } else {
          Optional<Runnable> heartbeat =
              input.heartbeats() ? Optional.of(heartbeat(resultPath)) : Optional.empty();
          Heartbeats stream = heartbeats.orElseThrow();
          executor.execute(() -> handleIfAssigned(stream, resultPath, run, heartbeat));
        }
      }
      case "over" -> Optional.ofNullable(active.get(resultPath)).ifPresent(CommandRun::cancel);
      default -> {} // Sent by a newer node.
    }
  }

  private void returnWork(String resultPath) {
    active.remove(resultPath);
    send(resultPath + "?returned", new byte[0]);
  }

  /** Sends one heartbeat at a time. The response is not needed: the event "over" says the same. */
  private Runnable heartbeat(String resultPath) {
    AtomicBoolean isInFlight = new AtomicBoolean();
    return () -> {
      if (!isInFlight.getAndSet(true)) {
        var _ =
            client
                .post(resultPath + "/heartbeat")
                .exchangeAsync()
                .whenComplete((response, failure) -> isInFlight.set(false));
      }
    };
  }

  private void handleIfAssigned(
      Heartbeats stream, String resultPath, CommandRun run, Optional<Runnable> heartbeat) {
    try {
      if (stream.awaitLease()) {
        handle(resultPath, run, heartbeat);
      } else {
        active.remove(resultPath);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void handle(String resultPath, CommandRun run, Optional<Runnable> heartbeat) {
    if (isStopping) {
      returnWork(resultPath);
      return;
    }
    slots.acquireUninterruptibly();
    try {
      run.run(guard, kind.maxOutput, heartbeat)
          .ifPresentOrElse(output -> send(resultPath, output), () -> outputTooLarge(resultPath));
    } catch (CommandRun.FailedException failed) {
      FailureReport report = FailureReport.of(kind, failed);
      if (!report.isExpected()) {
        // The command's standard error has been printed already.
        Terminal.note(
            run.isCancelled()
                ? "kringle: a command was terminated because its result is no longer awaited"
                    + " (timeout, cancellation or lost connection)"
                : "kringle: " + failed.getMessage());
      }
      send(resultPath + report.query(), report.body());
    } catch (IOException noProcess) {
      startFailure = Optional.of(Executables.cannotStart(options.command.get(0), noProcess));
      isStopping = true;
      returnWork(resultPath);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      active.remove(resultPath);
      slots.release();
    }
  }

  private void outputTooLarge(String resultPath) {
    if (kind == Kind.CALLS) {
      String reason = "the command printed more than " + kind.maxOutput + " bytes";
      Terminal.note("kringle: " + reason);
      sendFailure(resultPath, reason);
    } else {
      // Another attempt would repeat the command's effects, and most likely print as much.
      String failure =
          "the command has finished, but its result cannot be kept: it printed more than "
              + kind.maxOutput
              + " bytes; redirect its standard output";
      Terminal.note("kringle: " + failure);
      send(
          resultPath + FailureReport.FAILED + "&no-retry",
          failure.getBytes(StandardCharsets.UTF_8));
    }
  }

  private void sendFailure(String resultPath, String reason) {
    send(resultPath + FailureReport.FAILED, reason.getBytes(StandardCharsets.UTF_8));
  }

  /**
   * Posts a result, and retries while its stream is open, since the node keeps the slot occupied
   * until then. The work of an ended stream already counts as failed.
   */
  private void send(String path, byte[] body) {
    if (streamEnded.getCount() == 0 || !path.startsWith(resultsPath + "/")) {
      return;
    }

    var _ =
        client
            .post(path)
            .body(body)
            .exchangeAsync()
            .whenComplete((response, failure) -> {
              if (response == null || response.status() >= 500 || response.status() == 429) {
                AFTER_BACKOFF.execute(() -> send(path, body));
              } else if (response.status() != 204 && response.status() != 404) {
                rejected(path, response.problem());
              }
            });
  }

  /** Reports a result that the node rejects, such as an oversized one, as a failure. */
  private void rejected(String path, String problem) {
    String reason = "the node rejected the output of the command: " + problem;
    Terminal.note("kringle: " + reason);
    if (!path.endsWith(FailureReport.FAILED) && !path.endsWith("?returned")) {
      sendFailure(path.replaceFirst("\\?.*", ""), reason);
    }
  }
}
