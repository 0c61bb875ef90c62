package io.kringle.bench;

import io.kringle.BlobOptions;
import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.KringleQueue;
import io.kringle.StoreChange;
import io.kringle.bench.measure.Load;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/** The application on one node of {@link ScaleBenchmark}. Its methods block, one at a time. */
final class ScaleWorker {
  private static final Duration ROUND = Duration.ofSeconds(10);
  private static final Duration TIME_TO_LIVE = Duration.ofSeconds(30);
  private static final int ROUNDS_PER_BLOB = 6;

  private final Kringle node;
  private final String name;
  private final ScaleTeam team;
  private final Path directory;
  private final ScaleFigures figures;
  private final KringleQueue<String> queue;
  private final List<String> records = new ArrayList<>();
  private int round = ThreadLocalRandom.current().nextInt(ROUNDS_PER_BLOB);

  ScaleWorker(Kringle node, String name, ScaleTeam team, Path directory, ScaleFigures figures) {
    this.node = node;
    this.name = name;
    this.team = team;
    this.directory = directory;
    this.figures = figures;
    queue = node.tasks().queue(team.name(), String.class);
    team.join();
  }

  Kringle node() {
    return node;
  }

  /** Starts a watch, a subscription and a worker, and takes a lease for the rest of the run. */
  void listen() {
    pauseWithinRound();
    call("watch", () -> node.store().watchPrefix(team.name() + "/", this::changed).await());
    call(
        "subscribe",
        () ->
            node.topics()
                .subscribe(team.name(), message -> team.received(name, message.text()))
                .await());
    var _ = queue.work((task, run) -> team.received(name, task), 1);
    call(
        "hold",
        () ->
            node.leases()
                .acquire(name, TIME_TO_LIVE, TIME_TO_LIVE)
                .await()
                .onLost(() -> failed("hold", "the lease was lost")));
  }

  private void changed(StoreChange change) {
    if (change instanceof StoreChange.Entry entry) {
      team.received(name, entry.key());
    } else if (change instanceof StoreChange.Reset) {
      figures.count("watch-resets", 1);
    }
  }

  /** Uses each feature once in every round. */
  void work(Duration length) {
    long end = System.nanoTime() + length.toNanos();
    pauseWithinRound();
    for (long next = System.nanoTime(); System.nanoTime() < end; ) {
      round(name + "-" + ++round);
      next += ROUND.toNanos();
      Load.pause(Duration.ofNanos(Math.max(0, Math.min(next, end) - System.nanoTime())));
    }
  }

  private static void pauseWithinRound() {
    Load.pause(Duration.ofNanos(ThreadLocalRandom.current().nextLong(ROUND.toNanos())));
  }

  private void round(String item) {
    String key = team.name() + "/" + item;
    if (call("put", () -> node.store().put(key, key).await())) {
      records.add(key);
      team.expectAtAll(key);
    }
    call("get", () -> node.store().get(item).await());
    if (call("publish", () -> node.topics().publish(team.name(), "message-" + item).await())) {
      team.expectAtAll("message-" + item);
    }
    if (call("enqueue", () -> queue.enqueue("task-" + item).await())) {
      team.expectAtOne("task-" + item);
    }
    call(
        "lock",
        () ->
            node.leases()
                .acquire(team.name(), TIME_TO_LIVE, TIME_TO_LIVE)
                .await()
                .release()
                .await());
    if (round % ROUNDS_PER_BLOB == 0) {
      call("blob", () -> exchangeBlob(item));
    }
  }

  private void exchangeBlob(String item) {
    ByteArrayInputStream content = new ByteArrayInputStream(item.getBytes(StandardCharsets.UTF_8));
    String id = node.blobs().put(content, BlobOptions.DEFAULT).await().id();
    node.blobs().get(team.exchange(id), directory.resolve(item)).await();
  }

  /** Reads back the records that the ring has acknowledged. */
  void audit() {
    for (String key : records) {
      call(
          "get",
          () -> {
            if (!node.store().get(key).await().text().equals(Optional.of(key))) {
              figures.count("missing", 1);
            }
          });
    }
  }

  /** Counts a call, and returns whether it has succeeded. */
  private boolean call(String operation, Runnable call) {
    long began = System.nanoTime();
    figures.count("calls", 1);
    try {
      call.run();
      figures.peak(operation + "-ms", Duration.ofNanos(System.nanoTime() - began).toMillis());
      return true;
    } catch (KringleException failure) {
      failed(operation, failure.kind() + ": " + failure.getMessage());
      return false;
    }
  }

  private void failed(String operation, String reason) {
    figures.count("failed", 1);
    figures.count("failed-" + operation, 1);
    System.err.println(name + ": " + operation + " failed: " + reason);
  }
}
