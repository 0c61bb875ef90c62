package io.kringle.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.KringleQueue;
import io.kringle.node.spi.ApiFailures;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks that every asynchronous method of the API keeps the excess of a burst on the calling node,
 * where a cancellation still stops it. The methods are found by reflection, so a new one fails
 * until it passes a window, or is listed here with a reason. {@link OverloadedRingTest} shows what
 * the windows achieve, and must know each that is found here.
 */
@Tag("long")
class PacedOperationsTest {
  private static final int BURST = 80;
  private static final int WINDOW = 64;
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final Pattern LANE = Pattern.compile("the '(.+)' call was cancelled");

  /** The methods, or whole interfaces, that pass no window, by reason. */
  private static final Map<String, List<String>> EXEMPT =
      Map.of(
          "it is answered by the node itself",
          List.of(
              "Kringle.describe",
              "Kringle.health",
              "Kringle.metrics",
              "KringlePeers.list",
              "KringlePeers.remember",
              "KringlePeers.forget"),
          "it is a rare step of an operator",
          List.of(
              "Kringle.stop",
              "Kringle.ended",
              "TaskWorker.ended",
              "Kringle.leave",
              "Kringle.startLeave",
              "Kringle.leaveProgress",
              "Kringle.cancelLeave",
              "Kringle.recover",
              "Kringle.recoverAll",
              "Kringle.recoverGap",
              "Kringle.dismissLoss",
              "Kringle.deleteCollection"),
          "it keeps or frees a resource, and must not wait behind other calls",
          List.of(
              "KringleLeases.renew",
              "KringleLeases.release",
              "Lease",
              "GroupMembership",
              "StoreWatch",
              "TopicSubscription"),
          "the receiver admits it",
          List.of("KringleService", "KringleServices", "KringlePeers.connect", "PeerChannel"),
          "a simulated ring has no blobs; WaitingTransfersTest covers them",
          List.of("KringleBlobs"));

  private final Map<String, String> violations = new TreeMap<>();

  private final ApiCalls calls = new ApiCalls(String.class, () -> new byte[1]);

  private final Set<String> lanes = new TreeSet<>();
  private String taskId;

  @Test
  void theExcessOfABurstWaitsOnItsNodeAndDoesNotBeginOnceCancelled()
      throws ReflectiveOperationException {
    Set<String> unused = new TreeSet<>();
    EXEMPT.values().forEach(unused::addAll);
    Set<String> exempt = Set.copyOf(unused);
    int paced = 0;
    try (SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(3).start()) {
      Kringle client = ring.get(ring.joined(ring.addClient()), LIMIT);
      taskId = ring.get(client.tasks().queue("name", String.class).enqueue("task"), LIMIT).id();
      for (Class<?> api : ApiCalls.interfaces()) {
        for (Method method : ApiCalls.operations(api)) {
          String name = api.getSimpleName() + "." + method.getName();
          if (exempt.contains(name) || exempt.contains(api.getSimpleName())) {
            unused.removeAll(List.of(name, api.getSimpleName()));
          } else if (!calls.canCall(method)) {
            violations.put(name, "the test cannot call it");
          } else {
            paced++;
            burst(ring, client, api, method).ifPresent(problem -> violations.put(name, problem));
          }
        }
      }
    }
    assertThat(violations).isEmpty();
    assertThat(unused).as("exemptions without a method").isEmpty();
    assertThat(LaneOperations.ALL)
        .as("the lanes that are overloaded")
        .containsKeys(lanes.toArray(String[]::new));
    assertThat(lanes).hasSizeGreaterThan(25);
    assertThat(paced).isGreaterThan(100);
  }

  private Optional<String> burst(
      SimulatedRing<Kringle> ring, Kringle client, Class<?> api, Method method)
      throws ReflectiveOperationException {
    // Lets the windows shrink again.
    ring.run(Duration.ofSeconds(11));
    List<CompletableFuture<String>> outcomes = new ArrayList<>();
    List<CompletableFuture<?>> derived = new ArrayList<>();
    for (int i = 0; i < BURST; i++) {
      KringleFuture<?> call = calls.call(client, method, "name" + i, text(api, method, i));
      outcomes.add(call.handle((value, thrown) -> outcome(thrown)).toCompletableFuture());
      derived.add(call.thenRun(() -> {}).toCompletableFuture());
    }
    ring.run(Duration.ofNanos(1_000));
    derived.forEach(stage -> stage.cancel(false));
    ring.get(CompletableFuture.allOf(outcomes.toArray(CompletableFuture<?>[]::new)), LIMIT);
    outcomes.forEach(
        each -> LANE.matcher(each.join()).results().forEach(lane -> lanes.add(lane.group(1))));
    long stopped = outcomes.stream().filter(each -> each.join().startsWith("CLOSED")).count();
    return stopped >= BURST - WINDOW
        ? Optional.empty()
        : Optional.of(stopped + " were stopped; the last: " + outcomes.get(BURST - 1).join());
  }

  /** Returns the string argument of a call. Anycasts have a window for each topic. */
  private String text(Class<?> api, Method method, int number) {
    if (api == KringleQueue.class) {
      return taskId;
    }
    return method.getName().endsWith("cast") ? "name" : "name" + number;
  }

  private static String outcome(Throwable thrown) {
    KringleException failure = thrown == null ? null : ApiFailures.of(thrown);
    return failure == null ? "OK" : failure.kind() + " " + failure.getMessage();
  }
}
