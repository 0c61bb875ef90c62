package io.kringle.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.KringleQueue;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Cancels every asynchronous method of the API while its first request is on its way. The methods
 * are found by reflection, so a new read fails until it can be cancelled.
 */
@Tag("integration")
final class CancelledCallsTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);

  /** The names of reads and waits. */
  private static final String HARMLESS =
      ".*\\.(get.*|lookUp|scan.*|count.*|forEach|watch.*|find|list|status|describe|locate|health|metrics"
          + "|ended|leaveProgress|page|clients|hosts|slowOperations|names|queues|pools|backlog"
          + "|indexes|query|mismatches|deadLetters|outcome|connect|(try)?[aA]cquire.*)";

  /** These begin with a read. */
  private static final String NOT_YET =
      ".*\\.(update.*|transact.*|deleteByPrefix|deletePage)|KringleMap.clear";

  /** They would end the client. */
  private static final String ENDING = "Kringle\\.(stop|leave|startLeave)";

  private final ApiCalls calls = new ApiCalls(String.class, () -> new byte[1]);

  @Test
  void onlyACallWithoutEffectCanBeCancelledOnceItHasBegun() throws ReflectiveOperationException {
    Set<String> cancelled = new TreeSet<>();
    Set<String> refused = new TreeSet<>();
    try (SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(3).seed(1).start()) {
      Kringle client = ring.get(ring.joined(ring.addClient()), LIMIT);
      String task = ring.get(client.tasks().queue("name", String.class).enqueue("a"), LIMIT).id();
      for (Class<?> api : ApiCalls.interfaces()) {
        for (Method method : ApiCalls.operations(api)) {
          String name = api.getSimpleName() + "." + method.getName();
          if (calls.canCall(method) && !name.matches(ENDING)) {
            CompletableFuture<?> call =
                calls
                    .call(client, method, "name", api == KringleQueue.class ? task : "name")
                    .toCompletableFuture();
            ring.run(Duration.ofNanos(1_000));
            if (!call.isDone()) {
              (call.cancel(false) ? cancelled : refused).add(name);
              ring.await(call::isDone, LIMIT);
            }
          }
        }
      }
    }
    assertThat(cancelled)
        .hasSizeGreaterThan(40)
        .allMatch(name -> name.matches(HARMLESS) || name.matches(NOT_YET));
    assertThat(refused).hasSizeGreaterThan(40).noneMatch(name -> name.matches(HARMLESS));
  }
}
