package io.kringle.caches.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.KringleCache;
import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.node.spi.ApiFailures;
import io.kringle.testkit.ChildApplication;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs a real node with default settings, whose heap is smaller than a burst of values. */
@Tag("long")
final class SmallHeapTest {

  @Test
  void burstsOfLargeValuesDoNotExhaustTheHeap() throws IOException, InterruptedException {
    ChildApplication.run(
        List.of("-Xmx128m", "-XX:+ExitOnOutOfMemoryError"),
        ChildApplication.CLASS_PATH,
        Application.class);
  }

  static final class Application {
    private static final byte[] PAGE = new byte[500_000];

    private Application() {}

    public static void main(String[] arguments) {
      try (Kringle node = Kringle.builder().startAndWait()) {
        KringleCache<byte[]> pages = node.caches().cache("pages", byte[].class);
        pages.put("hot", PAGE).await();

        List.<IntFunction<KringleFuture<?>>>of(
                key -> pages.get("hot").thenApply(Optional::orElseThrow),
                key -> pages.get("load-" + key, missed -> PAGE),
                key -> pages.put("put-" + key, PAGE))
            // On a busy machine, the last calls of a burst run into their timeout.
            .forEach(call ->
                assertThat(burst(call))
                    .hasSizeLessThan(300)
                    .isSubsetOf(
                        KringleException.Kind.OVERLOADED,
                        KringleException.Kind.UNAVAILABLE,
                        KringleException.Kind.OUTCOME_UNKNOWN));
      }
    }

    /** Returns the failures of 300 concurrent calls. */
    private static List<KringleException.Kind> burst(IntFunction<KringleFuture<?>> call) {
      List<KringleFuture<Optional<Throwable>>> calls =
          IntStream.range(0, 300)
              .mapToObj(key -> call.apply(key).handle((any, thrown) -> Optional.ofNullable(thrown)))
              .toList();
      return calls.stream()
          .flatMap(each -> each.await().stream())
          .map(thrown -> ApiFailures.of(thrown).kind())
          .toList();
    }
  }
}
