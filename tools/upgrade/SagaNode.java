import io.kringle.Kringle;
import io.kringle.KringleSaga;
import io.kringle.NonRetryableException;
import io.kringle.SagaState;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;

/**
 * Runs one half of a saga as a client of a ring. The arguments are the seeds, the saga's name and
 * the phase: {@code begin} on the old version, and {@code finish} on the new one.
 */
final class SagaNode {
  public static void main(String[] arguments) throws InterruptedException {
    String name = arguments[1];
    String phase = arguments[2];
    CountDownLatch halfway = new CountDownLatch(1);
    try (Kringle node =
        Kringle.builder()
            .client()
            .seeds(arguments[0].split(","))
            .set("start-timeout", "3m")
            .startAndWait()) {
      node.sagas()
          .define(name, String.class)
          .stepWithResult("first", (input, saga) -> phase + " " + input)
          .step(
              "second",
              (input, saga) -> {
                halfway.countDown();
                if (phase.equals("begin")) {
                  throw new IllegalStateException("this step waits for the new version");
                }
                if (!saga.result("first", String.class).equals("begin Oslo")) {
                  throw new NonRetryableException("the result of the first step was lost");
                }
              })
          .maxAttempts(100)
          .register();
      KringleSaga<String> trips = node.sagas().saga(name, String.class);
      if (phase.equals("begin")) {
        trips.start("1", "Oslo").await();
        halfway.await();
      } else if (trips.outcome("1", Duration.ofMinutes(3)).await().state() != SagaState.COMPLETED) {
        throw new IllegalStateException("the saga did not complete");
      }
    }
  }
}
