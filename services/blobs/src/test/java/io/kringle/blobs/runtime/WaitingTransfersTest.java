package io.kringle.blobs.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.BlobInfo;
import io.kringle.BlobOptions;
import io.kringle.KringleBlobs;
import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.testing.SimulatedRing;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The excess of a burst waits on its node, where it can still be stopped without an effect. */
class WaitingTransfersTest extends BlobRing {
  private static final int BURST = 80;
  private static final int WINDOW = 64;

  @Test
  @Tag("integration")
  void noCancelledCallBeginsAfterItHasWaited() throws ReflectiveOperationException {
    start(3, 1);
    put(0, "a", BlobOptions.DEFAULT.name("name"));
    Map<String, Long> stopped = new TreeMap<>();
    for (Method method : KringleBlobs.class.getMethods()) {
      // Lets the windows shrink again.
      run(11);
      List<KringleFuture<String>> outcomes = new ArrayList<>();
      List<KringleFuture<?>> derived = new ArrayList<>();
      for (int i = 0; i < BURST; i++) {
        Object[] arguments =
            Stream.of(method.getParameterTypes()).map(type -> sample(method, type)).toArray();
        KringleFuture<?> call = (KringleFuture<?>) method.invoke(at(1), arguments);
        outcomes.add(call.handle((value, thrown) -> String.valueOf(thrown)));
        derived.add(call.thenRun(() -> {}));
      }
      derived.forEach(stage -> stage.toCompletableFuture().cancel(false));
      stopped.put(
          method.toString(),
          outcomes.stream()
              .map(this::get)
              .filter(text -> text.matches(".*was (cancelled|withdrawn).*"))
              .count());
    }
    assertThat(stopped)
        .hasSizeGreaterThan(10)
        .allSatisfy(
            (method, count) -> assertThat(count).as(method).isGreaterThanOrEqualTo(BURST - WINDOW));
  }

  private static Object sample(Method method, Class<?> type) {
    return Map.<Class<?>, Object>of(
            String.class,
            method.getName().equals("list") ? "" : "name",
            Path.class,
            Path.of("b"),
            InputStream.class,
            InputStream.nullInputStream(),
            BlobOptions.class,
            BlobOptions.DEFAULT,
            Optional.class,
            Optional.empty(),
            Consumer.class,
            (Consumer<Object>) progress -> {},
            long.class,
            0L,
            int.class,
            1)
        .get(type);
  }

  @Test
  @Tag("integration")
  void aPutThatIsCancelledOrHasWaitedTooLongStoresNothing() {
    start(SimulatedRing.builder().nodes(3).seed(2).set("blobs.stall-timeout", "100ms"));
    List<KringleFuture<BlobInfo>> puts =
        IntStream.range(0, BURST).mapToObj(number -> at(0).put(Path.of("blob" + number))).toList();
    ring.run(Duration.ofMillis(1));
    puts.get(WINDOW).toCompletableFuture().cancel(false);

    puts.subList(0, WINDOW).forEach(this::get);
    puts.subList(WINDOW + 1, BURST)
        .forEach(put -> assertFails(KringleException.Kind.OVERLOADED, put));
    run(10);
    assertThat(disk(0).files).hasSize(WINDOW);
  }
}
