package io.kringle.http.route;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.common.access.Grant;
import io.kringle.common.access.Role;
import io.kringle.http.server.Permit;
import io.kringle.http.server.RequestBody;
import io.kringle.testkit.Await;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** What clients of HTTP make a node keep for them has one bound, however many they are. */
class MemoryLimitsTest {
  private static final long MEBIBYTE = 1 << 20;

  private final BodyReader bodies = new BodyReader(1_500);

  /** A body of zeros that comes at once, by a client that has not said how much it will be. */
  private record Zeros(int size) implements RequestBody {
    @Override
    public OptionalLong length() {
      return OptionalLong.empty();
    }

    @Override
    public CompletionStage<Void> read(Reader reader) {
      reader.take(Unpooled.wrappedBuffer(new byte[size]));
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletionStage<Void> disconnected() {
      throw new AssertionError("not called");
    }

    @Override
    public void require(Permit permit) {
      throw new AssertionError("not called");
    }

    @Override
    public void hold() {
      throw new AssertionError("not called");
    }

    @Override
    public void release() {
      throw new AssertionError("not called");
    }
  }

  private <T> T read(int size, Function<byte[], CompletionStage<T>> use) {
    return bodies
        .read(Grant.OPEN, new Zeros(size), 1_000, use)
        .toCompletableFuture()
        .orTimeout(Await.millis(), TimeUnit.MILLISECONDS)
        .join();
  }

  private int sizeOf(int size) {
    return read(size, body -> CompletableFuture.completedFuture(body.length));
  }

  @Test
  void requestBodyHoldsMemoryUntilHandlerCompletes() {
    CompletableFuture<String> work = new CompletableFuture<>();
    CompletableFuture<Integer> begun = new CompletableFuture<>();
    CompletionStage<String> first =
        bodies.read(
            Grant.OPEN,
            new Zeros(1_000),
            1_000,
            body -> {
              begun.complete(body.length);
              return work;
            });
    assertThat(begun.orTimeout(Await.millis(), TimeUnit.MILLISECONDS).join()).isEqualTo(1_000);

    assertThatThrownBy(() -> sizeOf(600)).hasMessageContaining("too many request bodies");
    assertThat(sizeOf(500)).isEqualTo(500);
    assertThatThrownBy(() -> sizeOf(1_001)).hasMessageContaining("maximum of 1000 bytes");

    work.complete("done");
    assertThat(first.toCompletableFuture().join()).isEqualTo("done");
    assertThat(sizeOf(1_000)).isEqualTo(1_000);
    assertThat(sizeOf(1_000)).as("what has failed has let go as well").isEqualTo(1_000);
  }

  @Test
  void admitsOversizedRequestWhenBudgetIsUnused() {
    SharedLimit budget = new SharedLimit(10, "bytes", "full");
    assertThat(budget.take(Grant.OPEN, 20)).isEmpty();
    assertThat(budget.take(Grant.OPEN, 1)).contains("full");
    budget.release(Grant.OPEN, 20);
    assertThat(budget.take(Grant.OPEN, 1)).isEmpty();
    assertThat(budget.take(Grant.OPEN, 10)).contains("full");
    assertThat(budget.take(Grant.OPEN, 9)).isEmpty();
  }

  private static Grant token(String id) {
    return new Grant(id, id, Set.of(Role.WRITE), Grant.ALL, Grant.ALL, Optional.empty());
  }

  private static int takeAll(SharedLimit limit, Grant caller) {
    int taken = 0;
    while (limit.take(caller, 1).isEmpty()) {
      taken++;
    }
    return taken;
  }

  @Test
  void eachAuthTokenGetsOnlyShareOfRemainingCapacity() {
    SharedLimit uploads = new SharedLimit(16, "uploads", "full");
    assertThat(takeAll(uploads, token("a"))).isEqualTo(12);
    assertThat(takeAll(uploads, token("b"))).isEqualTo(3);
    assertThat(takeAll(uploads, token("c"))).isEqualTo(1);
    assertThat(uploads.take(token("d"), 1)).contains("full");

    uploads.release(token("a"), 12);
    assertThat(takeAll(uploads, token("a"))).isEqualTo(9);
    assertThat(takeAll(new SharedLimit(0, "streams", "full"), token("a"))).isZero();
  }

  @Test
  void oneTokenTakesNeitherAllStreamsNorAllMemory() {
    StreamSlots slots = new StreamSlots(4, MEBIBYTE);
    for (int i = 0; i < 3; i++) {
      slots.take(token("a"), "gauge");
    }
    assertThatThrownBy(() -> slots.takeForWaiting(token("a"))).hasMessageContaining("its share");
    assertThat(slots.take(token("b"), "gauge").bytes()).isPositive();

    Function<byte[], CompletionStage<Void>> endless = body -> new CompletableFuture<>();
    assertThat(bodies.read(token("a"), new Zeros(1_000), 1_000, endless)).isNotDone();
    assertThat(bodies.read(token("a"), new Zeros(500), 1_000, endless)).isCompletedExceptionally();
    assertThat(bodies.read(token("b"), new Zeros(500), 1_000, endless)).isNotDone();
  }

  @Test
  void totalStreamBuffersStayWithinMemoryLimit() {
    long all = 64 * MEBIBYTE;
    StreamSlots slots = new StreamSlots(1_000, all);
    for (int round = 0; round < 2; round++) {
      List<StreamSlots.Slot> taken = new ArrayList<>();
      for (int i = 0; i < 1_000; i++) {
        taken.add(slots.take(Grant.OPEN, "gauge"));
      }
      assertThat(taken.get(0).bytes()).isEqualTo(4 * MEBIBYTE);
      assertThat(taken).allMatch(place -> place.bytes() >= all / 1_000);
      assertThat(taken.stream().mapToLong(StreamSlots.Slot::bytes).sum())
          .isLessThanOrEqualTo(2 * all);
      assertThatThrownBy(() -> slots.take(Grant.OPEN, "gauge"))
          .hasMessageContaining("1000 event streams");
      taken.forEach(StreamSlots.Slot::release);
      taken.forEach(StreamSlots.Slot::release);
    }
  }
}
