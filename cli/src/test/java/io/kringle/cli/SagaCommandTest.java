package io.kringle.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.KringleSaga;
import io.kringle.NonRetryableException;
import io.kringle.SagaContext;
import io.kringle.SagaState;
import io.kringle.cli.support.Exit;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Tests the commands that inspect and repair sagas. */
@Isolated("it replaces a standard stream")
@Tag("integration")
class SagaCommandTest {
  private static String run(Kringle node, int exit, String arguments) {
    StringWriter err = new StringWriter();
    PrintStream before = System.out;
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    System.setOut(new PrintStream(printed, true, StandardCharsets.UTF_8));
    try {
      String line = "saga " + arguments + " --node http://" + node.httpEndpoint().orElseThrow();
      int actual =
          Main.execute(new PrintWriter(err, true), new PrintWriter(err, true), line.split(" "));
      assertThat(actual).as("%s", err).isEqualTo(exit);
    } finally {
      System.setOut(before);
    }
    return printed.toString(StandardCharsets.UTF_8).strip();
  }

  private static void fail(Integer input, SagaContext saga) {
    throw new NonRetryableException("sold out");
  }

  @Test
  void retriesAndSkipsMoreStuckSagasThanFitOnAPage() {
    try (Kringle node = Kringle.builder().http("127.0.0.1:0").startAndWait()) {
      node.sagas()
          .define("trip", Integer.class)
          .step("hotel", SagaCommandTest::fail)
          .compensate(SagaCommandTest::fail)
          .register();
      KringleSaga<Integer> trips = node.sagas().saga("trip", Integer.class);
      List<String> ids =
          IntStream.rangeClosed(0, KringleSaga.MAX_PAGE_SIZE).mapToObj(String::valueOf).toList();
      Supplier<List<SagaState>> outcomes =
          () ->
              ids.stream()
                  .map(id -> trips.outcome(id, Duration.ofMinutes(1)).await().state())
                  .toList();
      ids.forEach(id -> trips.start(id, 1).await());
      assertThat(outcomes.get()).containsOnly(SagaState.STUCK);

      run(node, Exit.USAGE, "retry trip");
      run(node, Exit.USAGE, "skip trip 1 --all");
      assertThat(run(node, Exit.DONE, "retry trip --all"))
          .isEqualTo("retried " + ids.size() + " sagas");
      assertThat(outcomes.get()).containsOnly(SagaState.STUCK);
      assertThat(run(node, Exit.DONE, "skip trip --all --json"))
          .isEqualTo("{\"resolved\":" + ids.size() + "}");
      assertThat(outcomes.get()).containsOnly(SagaState.COMPENSATED);
    }
  }

  @Test
  void aStuckSagaIsShownAndSkipped() {
    try (Kringle node = Kringle.builder().http("127.0.0.1:0").startAndWait()) {
      node.sagas()
          .define("trip", Integer.class)
          .stepWithResult("flight", (input, saga) -> input + 1)
          .step("hotel", SagaCommandTest::fail)
          .compensate(SagaCommandTest::fail)
          .register();

      assertThat(run(node, Exit.DONE, "start trip ada 1")).isEqualTo("started");
      assertThat(run(node, Exit.DONE, "start trip ada 1 --json")).contains("\"started\":false");
      run(node, Exit.USAGE, "start trip ada 2");
      assertThat(run(node, Exit.DONE, "show trip ada --wait 1m"))
          .contains(
              "trip ada: stuck at hotel, age",
              "input: 1",
              "step flight: done, result 2",
              "failure: step 'hotel' failed: sold out");
      assertThat(run(node, Exit.DONE, "list --state stuck")).startsWith("trip ada: stuck at hotel");
      run(node, Exit.DONE, "retry trip ada");
      assertThat(run(node, Exit.DONE, "show trip ada --wait 1m --json"))
          .contains("\"state\":\"stuck\"");
      run(node, Exit.DONE, "skip trip ada");
      assertThat(run(node, Exit.DONE, "list trip --json")).contains("\"state\":\"compensated\"");
      run(node, Exit.FAILED, "skip trip ada");
      run(node, Exit.NOT_FOUND, "show trip bob");
      run(node, Exit.USAGE, "list --state lost");
    }
  }
}
