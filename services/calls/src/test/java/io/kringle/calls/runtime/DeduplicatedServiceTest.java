package io.kringle.calls.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.CallOptions;
import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.KringleService;
import io.kringle.Registration;
import io.kringle.ResourceRequest;
import io.kringle.common.RequestKey;
import io.kringle.testkit.Await;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Services that handle a request once. */
@Tag("integration")
class DeduplicatedServiceTest {
  private static final CallOptions CALL = CallOptions.timeout("10s");
  private static Kringle node;

  private final AtomicInteger handled = new AtomicInteger();

  @BeforeAll
  static void startOne() {
    node = Kringle.builder().startAndWait();
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  private KringleService<String, Integer> service(String name) {
    return node.services().service(name, String.class, Integer.class);
  }

  @Test
  void fortyCallsWithSameIdempotencyKeyAreHandledOnce() {
    service("charge")
        .deduplicated(Duration.ofHours(1))
        .handle(amount -> {
          if (amount.equals("too much")) {
            throw new IllegalArgumentException("refused " + handled.incrementAndGet());
          }
          return handled.incrementAndGet();
        });
    List<KringleFuture<Integer>> calls =
        IntStream.range(0, 40)
            .mapToObj(i -> service("charge").call("ann", "10", CALL.idempotencyKey("order 1")))
            .toList();
    assertThat(calls.stream().map(Await::join)).containsOnly(1);
    assertThat(Await.join(service("charge").call("ann", "10", CALL.idempotencyKey("order 2"))))
        .isEqualTo(2);
    assertThat(Await.join(service("charge").call("bob", "10", CALL.idempotencyKey("order 1"))))
        .isEqualTo(3);
    assertThat(Await.join(service("charge").call("ann", "10", CALL))).isEqualTo(4);
    for (int i = 0; i < 2; i++) {
      assertThatThrownBy(() ->
              Await.join(service("charge").call("ann", "too much", CALL.idempotencyKey("order 3"))))
          .hasMessageContaining("refused 5");
    }
  }

  @Test
  void rejectsIdempotencyKeyForServiceWithoutDeduplication() {
    service("forgetful").handle(amount -> handled.incrementAndGet());
    assertThatThrownBy(() ->
            Await.join(service("forgetful").call("ann", "10", CALL.idempotencyKey("order 1"))))
        .hasMessageContaining("is not deduplicated")
        .hasRootCauseInstanceOf(KringleException.class);
    assertThat(handled).hasValue(0);
  }

  @Test
  void duplicateRequestsConsumeNoCapacity() {
    CompletableFuture<Integer> answer = new CompletableFuture<>();
    service("heavy")
        .deduplicated(Duration.ofHours(1))
        .needs(ResourceRequest.cpu(1))
        .handleAsync((amount, call) -> answer);
    service("light").deduplicated(Duration.ofHours(1)).handle(amount -> 0);
    // A first call with needs takes a round trip more, in which later calls would overtake it.
    service("first").needs(ResourceRequest.cpu(1)).handle(amount -> 0);
    Await.join(service("first").call("ann", "10", CALL));
    List<KringleFuture<Integer>> calls =
        IntStream.range(0, 200)
            .mapToObj(i -> service("heavy").call("ann", "10", CALL.idempotencyKey("order 1")))
            .toList();
    // Requests arrive in their order: by this answer all of them have.
    Await.join(service("light").call("ann", "10", CALL));
    answer.complete(7);
    assertThat(calls.stream().map(Await::join)).containsOnly(7);
  }

  @Test
  void refusedCallLeavesIdempotencyKeyReusable() {
    KringleService<String, Integer> huge = service("huge").deduplicated(Duration.ofHours(1));
    Registration tooLarge = huge.needs(ResourceRequest.cpu(10_000)).handle(amount -> 1);
    assertThatThrownBy(() -> Await.join(huge.call("ann", "10", CALL.idempotencyKey("order 1"))))
        .hasMessageContainingAll(
            "is overloaded", "needs more of the resource 'cpu' than this node has");
    tooLarge.close();
    huge.handle(amount -> 2);
    Await.await()
        .ignoreExceptions()
        .until(() -> Await.join(huge.call("ann", "10", CALL.idempotencyKey("order 1"))) == 2);
  }

  @Test
  void rejectsUsedKeyWithAnotherRequest() {
    service("pay").deduplicated(Duration.ofHours(1)).handle(amount -> Integer.valueOf(amount));
    CallOptions once = CallOptions.timeout("10s").idempotencyKey("order 1");
    assertThat(service("pay").call("ann", "100", once).await()).isEqualTo(100);

    assertThatThrownBy(() -> service("pay").call("ann", "900", once).await())
        .hasFieldOrPropertyWithValue("kind", KringleException.Kind.INVALID)
        .hasMessageContaining(RequestKey.REUSED);
    assertThat(service("pay").call("ann", "100", once).await()).isEqualTo(100);
  }

  record Basket(Set<String> items) {}

  @Test
  void acceptsRetryWhoseSetIteratesInAnotherOrder() {
    KringleService<Basket, Integer> shop =
        node.services().service("shop", Basket.class, Integer.class);
    shop.deduplicated(Duration.ofHours(1)).handle(basket -> handled.incrementAndGet());

    // The two names have one hash code.
    for (List<String> items : List.of(List.of("Aa", "BB"), List.of("BB", "Aa"))) {
      Basket basket = new Basket(new HashSet<>(items));
      assertThat(shop.call("ann", basket, CALL.idempotencyKey("order 1")).await()).isEqualTo(1);
    }
  }
}
