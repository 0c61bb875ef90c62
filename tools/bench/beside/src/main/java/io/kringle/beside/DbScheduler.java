package io.kringle.beside;

import com.github.kagkarlsson.scheduler.Scheduler;
import com.github.kagkarlsson.scheduler.SchedulerName;
import com.github.kagkarlsson.scheduler.event.AbstractSchedulerListener;
import com.github.kagkarlsson.scheduler.serializer.Serializer;
import com.github.kagkarlsson.scheduler.task.ExecutionComplete;
import com.github.kagkarlsson.scheduler.task.helper.OneTimeTask;
import com.github.kagkarlsson.scheduler.task.helper.Tasks;
import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Adapts the db-scheduler library for the benchmark that compares task queues. It locks and fetches
 * tasks in batches, as many as in the figures that its author published with that strategy (pull
 * request 175 of the library). A process that enqueues a task polls immediately, and the others at
 * their next interval.
 */
final class DbScheduler implements ThirdPartyQueue {
  private static final int THREADS = 20;
  private static final double FETCH_AGAIN_BELOW = 4;
  private static final double FETCH_UP_TO = 20;
  private static final Duration POLL_EVERY = Duration.ofMillis(100);

  /** Of one process: many commits at a time share a write to the disk. */
  private static final int CONNECTIONS = 50;

  private final String url;
  private final Runnable atTheEnd;
  private final HikariDataSource connections;
  private final OneTimeTask<byte[]> task;
  private final Scheduler scheduler;
  private final AtomicLong added = new AtomicLong();

  private DbScheduler(String url, Runnable atTheEnd, Runs runs) {
    this.url = url;
    this.atTheEnd = atTheEnd;
    HikariConfig config = new HikariConfig();
    config.setJdbcUrl(url);
    config.setMaximumPoolSize(CONNECTIONS);
    this.connections = new HikariDataSource(config);
    this.task =
        Tasks.oneTime("nothing", byte[].class)
            .execute((instance, context) -> runs.started(instance.getData()));
    this.scheduler =
        Scheduler.create(connections, task)
            .schedulerName(new SchedulerName.Fixed("process-" + ProcessHandle.current().pid()))
            .threads(THREADS)
            .pollUsingLockAndFetch(FETCH_AGAIN_BELOW, FETCH_UP_TO)
            .pollingInterval(POLL_EVERY)
            .enableImmediateExecution()
            .serializer(new Bytes())
            .addSchedulerListener(new Completed(runs))
            .build();
    scheduler.start();
  }

  /** Starts a scheduler that stops the database when it closes. */
  static DbScheduler on(Postgres database, Runs runs) {
    return new DbScheduler(database.url(), database::close, runs);
  }

  /** Starts a scheduler on another process's database. */
  static DbScheduler at(String url, Runs runs) {
    return new DbScheduler(url, () -> {}, runs);
  }

  @Override
  public void enqueue(byte[] body) {
    scheduler.scheduleIfNotExists(
        task.instance(Long.toString(added.incrementAndGet()), body), Instant.now());
  }

  @Override
  public String address() {
    return url;
  }

  @Override
  public void close() {
    scheduler.stop();
    connections.close();
    atTheEnd.run();
  }

  /** Passes task bodies through unchanged. */
  private static final class Bytes implements Serializer {
    @Override
    public byte[] serialize(Object data) {
      return (byte[]) data;
    }

    @Override
    public <T> T deserialize(Class<T> type, byte[] data) {
      return type.cast(data);
    }
  }

  /** Counts a task once its row is deleted, which is the only record of a success. */
  private static final class Completed extends AbstractSchedulerListener {
    private final Runs runs;

    Completed(Runs runs) {
      this.runs = runs;
    }

    @Override
    public void onExecutionComplete(ExecutionComplete completed) {
      runs.done();
    }
  }
}
