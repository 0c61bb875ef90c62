import io.kringle.Kringle;
import io.kringle.KringleSaga;
import io.kringle.NonRetryableException;
import io.kringle.SagaState;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;

/**
 * Joins a ring, runs one half of a saga, and leaves. The arguments are the seeds and the phase:
 * {@code begin} on the old version, and {@code finish} on the new one.
 */
final class SagaNode {
  public static void main(String[] arguments) throws InterruptedException {
    String phase = arguments[1];
    CountDownLatch halfway = new CountDownLatch(1);
    try (Kringle node =
        Kringle.builder()
            .seeds(arguments[0].split(","))
            .set("start-timeout", "3m")
            .startAndWait()) {
      node.sagas()
          .define("trip", String.class)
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
      KringleSaga<String> trips = node.sagas().saga("trip", String.class);
      if (phase.equals("begin")) {
        trips.start("1", "Oslo").await();
        halfway.await();
      } else if (trips.outcome("1", Duration.ofMinutes(3)).await().state() != SagaState.COMPLETED) {
        throw new IllegalStateException("the saga did not complete");
      }
      node.leave().await();
    }
  }
}
