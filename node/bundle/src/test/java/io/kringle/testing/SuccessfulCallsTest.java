package io.kringle.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordedFrame;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A stack trace costs as much as a whole call, so no kind of call may create one if it succeeds.
 */
@Tag("long")
class SuccessfulCallsTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);

  @Test
  void createNoException(@TempDir Path directory) throws IOException {
    Path file = directory.resolve("exceptions.jfr");
    try (SimulatedRing<Kringle> ring =
            SimulatedRing.builder().nodes(3).inlineHandlers().withoutLogs().start();
        Recording recording = new Recording()) {
      Kringle client = ring.get(ring.joined(ring.addClient()), LIMIT);
      List.of("type entity", "saga_outcome", "anycast name", "queue_manage")
          .forEach(lane -> LaneOperations.prepare(ring, lane));
      // Loading a class throws exceptions of its own.
      LaneOperations.ALL.values().forEach(call -> ring.get(call.apply(client, -1), LIMIT));

      recording.enable("jdk.JavaExceptionThrow").withStackTrace();
      recording.start();
      LaneOperations.ALL.values().forEach(call -> ring.get(call.apply(client, 1), LIMIT));
      var _ = new IllegalStateException("proves that the recording works");
      recording.dump(file);
    }

    long self = Thread.currentThread().threadId();
    List<String> creators =
        RecordingFile.readAllEvents(file).stream()
            .filter(event -> event.getThread().getJavaThreadId() == self)
            .map(SuccessfulCallsTest::creator)
            .filter(name -> name.startsWith("io.kringle."))
            .distinct()
            .toList();
    assertThat(creators).containsExactly(getClass().getName());
  }

  /** Returns the first class on the stack that is no exception and no future of the JDK. */
  private static String creator(RecordedEvent event) {
    return event.getStackTrace().getFrames().stream()
        .map(RecordedFrame::getMethod)
        .map(method -> method.getType().getName())
        .filter(name -> !name.matches(".*(Throwable|Exception|Error|Tracer|CompletableFuture.*)"))
        .findFirst()
        .orElse("");
  }
}
