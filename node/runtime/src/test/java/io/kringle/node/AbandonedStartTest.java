package io.kringle.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.kringle.Kringle;
import io.kringle.KringleBuilder;
import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.testkit.Await;
import io.kringle.testkit.FreeAddresses;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class AbandonedStartTest {

  @Test
  void aNodeStopsJoiningWhenItsStartIsCancelled() {
    CompletableFuture<Kringle> begun = new CompletableFuture<>();
    KringleFuture<Kringle> start =
        Kringle.builder()
            .seeds(FreeAddresses.one())
            .set("start-timeout", "1h")
            .beforeJoin(begun::complete)
            .start();
    Await.await().until(begun::isDone);

    assertThat(start.toCompletableFuture().cancel(false)).isTrue();

    Await.await().until(begun.join().ended().toCompletableFuture()::isDone);
  }

  @Test
  void aStartOnAnInterruptedThreadEndsLikeAnInterruptedWait() {
    KringleBuilder builder = Kringle.builder().seeds(FreeAddresses.one());
    Thread.currentThread().interrupt();

    Throwable thrown = catchThrowable(builder::startAndWait);

    assertThat(Thread.interrupted()).isTrue();
    assertThat(thrown)
        .isInstanceOfSatisfying(
            KringleException.class,
            failure -> assertThat(failure.kind()).isEqualTo(KringleException.Kind.OUTCOME_UNKNOWN));
  }
}
