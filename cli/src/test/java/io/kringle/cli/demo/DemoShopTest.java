package io.kringle.cli.demo;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.QueueStatus;
import io.kringle.testkit.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
final class DemoShopTest {
  @Test
  void theShopUsesEveryFeatureThatTheConsoleShows() {
    try (Kringle node = Kringle.builder().startAndWait();
        DemoShop shop = new DemoShop(node)) {
      shop.open();

      Await.await()
          .untilAsserted(() -> {
            assertThat(node.store().get("shop/orders/1").await().version()).isPositive();
            assertThat(node.topics().describe("orders").await())
                .hasValueSatisfying(topic -> assertThat(topic.messages()).isPositive());
            assertThat(node.tasks().queues().await())
                .extracting(QueueStatus::name)
                .contains("receipts", "reports", "deliveries");
            assertThat(node.leases().status("bookkeeper").await()).isPresent();
            assertThat(node.sagas().names().await()).contains("checkout");
            assertThat(node.caches().list("prices").await()).anyMatch(cache -> cache.hits() > 0);
          });
    }
  }
}
