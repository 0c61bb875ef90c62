package io.kringle.spring;

import io.kringle.common.io.Logs;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

/**
 * Ends Spring's executors and schedulers before the node stops, because their jobs use the node.
 *
 * <p>A lifecycle phase cannot ensure this: a pool that awaits termination, and an executor of
 * virtual threads, let their jobs run until the bean is destroyed. Nor can the node stop that late,
 * because its handlers use other beans.
 */
final class ApplicationExecutors implements BeanPostProcessor {
  private static final Logger LOG = Logs.get(ApplicationExecutors.class);
  private static final String TERMINATION_TIMEOUT = "taskTerminationTimeout";

  private final ConfigurableApplicationContext context;
  private final Duration timeout;

  ApplicationExecutors(ConfigurableApplicationContext context) {
    this.context = context;
    timeout =
        Binder.get(context.getEnvironment())
            .bind("spring.lifecycle.timeout-per-shutdown-phase", Duration.class)
            .orElse(Duration.ofSeconds(30));
  }

  /** Such an executor tracks its threads only if it has a timeout, for which it has no getter. */
  @Override
  public Object postProcessBeforeInitialization(Object bean, String name) {
    if (bean instanceof SimpleAsyncTaskExecutor executor) {
      DirectFieldAccessor fields = new DirectFieldAccessor(executor);
      if (fields.isReadableProperty(TERMINATION_TIMEOUT)
          && fields.getPropertyValue(TERMINATION_TIMEOUT) instanceof Long millis
          && millis == 0) {
        executor.setTaskTerminationTimeout(timeout.toMillis());
      }
    }
    return bean;
  }

  /** Blocks until the jobs have ended or timed out. Does nothing unless the context is closing. */
  void endIfClosing() {
    if (!context.isClosed()) {
      return;
    }
    long deadlineNanos = System.nanoTime() + timeout.toNanos();
    for (Object executor : executors()) {
      if (executor instanceof SimpleAsyncTaskExecutor threads) {
        threads.close();
      } else if (executor instanceof ThreadPoolTaskScheduler pool) {
        pool.shutdown();
        await(pool.getScheduledExecutor(), deadlineNanos);
      } else if (executor instanceof ThreadPoolTaskExecutor pool) {
        pool.shutdown();
        await(pool.getThreadPoolExecutor(), deadlineNanos);
      }
    }
  }

  /** Creates no lazy bean. Schedulers come first, because their jobs may use other executors. */
  private List<Object> executors() {
    return Stream.of(context.getBeanFactory().getSingletonNames())
        .map(context.getBeanFactory()::getSingleton)
        .filter(Executor.class::isInstance)
        .sorted(Comparator.comparing(bean -> !(bean instanceof TaskScheduler)))
        .toList();
  }

  private static void await(ExecutorService pool, long deadlineNanos) {
    try {
      if (!pool.awaitTermination(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS)) {
        LOG.warn("Stopping the node although jobs of the application have not ended: {}", pool);
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
