package io.kringle.caches.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.KringleCache;
import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.node.spi.ApiFailures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs a real node with default settings, whose heap is smaller than a burst of values. */
final class SmallHeapTest {

  @Test
  void burstsOfLargeValuesDoNotExhaustTheHeap(@TempDir Path directory)
      throws IOException, InterruptedException {
    Path output = directory.resolve("output");
    Process child =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx128m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-XX:+ExitOnOutOfMemoryError",
                "-cp",
                System.getProperty("java.class.path"),
                Application.class.getName())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      int exitCode = child.waitFor();
      assertThat(exitCode).as("%s", Files.readString(output)).isZero();
    } finally {
      child.destroyForcibly();
    }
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
            .forEach(
                call ->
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
