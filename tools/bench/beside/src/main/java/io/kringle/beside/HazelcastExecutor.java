package io.kringle.beside;

import com.hazelcast.config.Config;
import com.hazelcast.config.ExecutorConfig;
import com.hazelcast.core.ExecutionCallback;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import java.io.Serializable;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The executor service of one Hazelcast node, which the overload benchmark compares with Kringle.
 * With a bound, the executor rejects requests when its queue is full.
 */
final class HazelcastExecutor implements BusyService {
  private static final String NAME = "busy";

  private final HazelcastInstance member;

  private record Request() implements Runnable, Serializable {
    @Override
    public void run() {
      BusyService.work();
    }
  }

  private record Answer(CompletableFuture<Object> future) implements ExecutionCallback<Object> {
    @Override
    public void onResponse(Object response) {
      future.complete(response);
    }

    @Override
    public void onFailure(Throwable failure) {
      future.completeExceptionally(failure);
    }
  }

  HazelcastExecutor(OptionalInt maxWaiting) {
    ExecutorConfig executor = new ExecutorConfig(NAME, CONCURRENCY);
    maxWaiting.ifPresent(executor::setQueueCapacity);
    Config config = HazelcastLoopback.config("").addExecutorConfig(executor);
    member = Hazelcast.newHazelcastInstance(config);
  }

  @Override
  public CompletionStage<?> call() {
    Answer answer = new Answer(new CompletableFuture<>());
    member.getExecutorService(NAME).submitToKeyOwner(new Request(), "key", answer);
    return answer.future();
  }

  @Override
  public void close() {
    member.getLifecycleService().terminate();
  }
}
