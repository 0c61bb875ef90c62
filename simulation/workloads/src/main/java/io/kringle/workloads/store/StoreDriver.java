package io.kringle.workloads.store;

import io.kringle.common.Result;
import io.kringle.replication.Records;
import io.kringle.replication.WriteOutcome;
import io.kringle.sim.WriteInterceptor;
import io.kringle.sim.fleet.Application;
import io.kringle.sim.fleet.Driver;
import io.kringle.sim.fleet.RingContext;
import io.kringle.sim.run.Run;
import io.kringle.sim.workload.HistoryText;
import io.kringle.sim.workload.RunConfig;
import io.kringle.sim.workload.Workload;
import io.kringle.sim.workload.WorkloadOption;
import io.kringle.testkit.history.HistoryLine;
import io.kringle.testkit.history.Operation;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Reads and writes the key-value store in a simulation, and checks the results. The history of a
 * few {@link SharedKeys} must be linearizable, and the {@link KeptRecords} must survive.
 */
public final class StoreDriver implements Driver {
  static final WorkloadOption CLIENTS =
      new WorkloadOption("--clients", "The number of concurrent clients", 1, 100, 5);
  static final WorkloadOption KEYS =
      new WorkloadOption("--keys", "The number of keys that the clients share", 1, 1_000, 3);
  static final WorkloadOption COUNTING_CLIENTS =
      new WorkloadOption(
          "--counting-clients",
          "The number of additional clients that increment a shared counter and change its expiry",
          0,
          100,
          2);

  public static final Provider PROVIDER = new Provider(KeptRecords.FIGURE, StoreDriver::new);

  public static final Workload WORKLOAD =
      new Workload(
          "store",
          "Run clients that read, write and increment a few keys under random faults. Check that no"
              + " acknowledged write is lost, that all replicas are equal, and that the history is"
              + " linearizable.",
          WorkloadOption.ofFaultyRing(CLIENTS, KEYS, COUNTING_CLIENTS),
          StoreHistory.FIGURES,
          true,
          Run.of(PROVIDER)::run);

  /** The mean pauses of a client between two requests, one of which each run draws. */
  private static final List<Duration> RESTS =
      List.of(Duration.ofMillis(25), Duration.ofMillis(150), Duration.ofMillis(150));

  private static final Duration KEEP_INTERVAL = Duration.ofMillis(1_500);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

  private final RingContext context;
  private final KeptRecords kept;
  private final Duration interval;
  private SharedKeys shared;
  private long nextKeptNanos;
  private int restores;

  private StoreDriver(RingContext context) {
    this.context = context;
    RunConfig config = context.config();
    kept = new KeptRecords(context);
    shared = new SharedKeys(context, "0/");
    interval =
        context.random().pick(RESTS).dividedBy(config.get(CLIENTS) + config.get(COUNTING_CLIENTS));
  }

  /** The API returns only the sum of an increment, but the history needs its version too. */
  @Override
  public Records observe(Records records) {
    WriteInterceptor observer =
        (write, timeout, done) ->
            records.write(
                write,
                timeout,
                result -> {
                  if (result instanceof Result.Ok<WriteOutcome> ok
                      && ok.value() instanceof WriteOutcome.Incremented sum) {
                    shared.history.committed(write.key(), sum.value(), sum.version());
                  }
                  done.accept(result);
                });
    return observer.around(records);
  }

  @Override
  public void prepare() {
    shared.prepare();
    if (!context.isLight()) {
      context.every(POLL_INTERVAL, this::check);
    }
  }

  @Override
  public Duration interval() {
    return interval;
  }

  @Override
  public void act(Application node) {
    if (context.now() >= nextKeptNanos) {
      nextKeptNanos = context.now() + KEEP_INTERVAL.toNanos();
      kept.act(node);
    } else {
      shared.act(node);
    }
  }

  @Override
  public void check() {
    if (!shared.history.isAllAnswered()) {
      shared.history.poll(context.replicas().areWithinReach());
    }
  }

  @Override
  public Optional<String> deleteByMistake(Application node, long backupNanos) {
    return kept.deleteByMistake(node, backupNanos);
  }

  /** A restore takes the shared keys back in time, so the new ring gets others. */
  @Override
  public void ringDestroyed(long backupNanos) {
    kept.ringDestroyed(backupNanos);
    shared.checkHistory();
    shared = new SharedKeys(context, ++restores + "/");
  }

  @Override
  public void audit() {
    shared.audit();
    context.complete(kept::unaudited);
  }

  @Override
  public void checkHistory() {
    shared.checkHistory();
  }

  @Override
  public HistoryText history() {
    Optional<Long> seed = Optional.of(context.config().seed());
    List<Operation> operations = shared.history.operations();
    return firstLine ->
        operations.stream().map(each -> new HistoryLine(seed, each).toJson()).toList();
  }
}
