package io.kringle.spring;

import static io.kringle.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.testkit.Await;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

/** A job that is running when the application closes can still release its lock. */
@Tag("integration")
final class ExecutorShutdownTest {
  private final CompletableFuture<Void> awaited = new CompletableFuture<>();

  @Test
  void theNodeOutlivesAPoolThatAwaitsTermination() {
    assertJobUnlocks(() -> {
      ThreadPoolTaskScheduler pool =
          new ThreadPoolTaskScheduler() {
            private static final long serialVersionUID = 1;

            @Override
            public void shutdown() {
              awaited.complete(null);
              super.shutdown();
            }
          };
      pool.setWaitForTasksToCompleteOnShutdown(true);
      return pool;
    });
  }

  /** Spring Boot uses this scheduler for virtual threads. */
  @Test
  void theNodeOutlivesASchedulerWithAThreadForEachJob() {
    assertJobUnlocks(() ->
        new SimpleAsyncTaskScheduler() {
          private static final long serialVersionUID = 1;

          @Override
          public void close() {
            awaited.complete(null);
            super.close();
          }
        });
  }

  private void assertJobUnlocks(Supplier<TaskScheduler> scheduler) {
    ConfigurableApplicationContext context =
        Applications.of()
            .initializers(beans ->
                ((GenericApplicationContext) beans).registerBean(TaskScheduler.class, scheduler))
            .run("--spring.lifecycle.timeout-per-shutdown-phase=2m");
    KringleLockProvider locks = new KringleLockProvider(context.getBean(Kringle.class));
    AtomicReference<SimpleLock> held = new AtomicReference<>();
    CompletableFuture<Void> finish = new CompletableFuture<>();
    CompletableFuture<Void> unlocked = finish.thenRun(() -> held.get().unlock());
    CompletableFuture<Void> mayFinish = new CompletableFuture<>();
    Runnable job =
        () -> {
          held.set(
              locks
                  .lock(
                      new LockConfiguration(
                          Instant.now(), "job", Duration.ofHours(1), Duration.ZERO))
                  .orElseThrow());
          mayFinish.join();
          finish.complete(null);
        };
    var scheduled = context.getBean(TaskScheduler.class).schedule(job, Instant.now());
    await().until(() -> held.get() != null);

    Thread closing = new Thread(context::close);
    closing.start();
    Await.join(awaited);
    await().until(() -> closing.getState() == Thread.State.TIMED_WAITING || !closing.isAlive());
    mayFinish.complete(null);

    Await.join(unlocked);
    await().until(() -> !closing.isAlive() && scheduled.isDone());
    assertThat(context.isActive()).isFalse();
  }
}
