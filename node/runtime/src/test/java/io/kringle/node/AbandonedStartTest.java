package io.kringle.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.KringleFuture;
import io.kringle.testkit.Await;
import io.kringle.testkit.FreeAddresses;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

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
}
