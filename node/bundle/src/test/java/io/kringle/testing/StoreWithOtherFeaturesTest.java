package io.kringle.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.CallOptions;
import io.kringle.Kringle;
import io.kringle.KringleMap;
import io.kringle.KringleService;
import io.kringle.KringleStore;
import io.kringle.ServiceException;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The store in a ring that also runs services and topics. */
final class StoreWithOtherFeaturesTest {
  private static final Order ORDER = new Order("kringle", 2);

  record Order(String item, int quantity) {}

  private final SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(3).start();
  private final KringleStore store = ring.node(0).store();

  @AfterEach
  void close() {
    ring.close();
  }

  @Test
  void aServiceReportsAnExpectedErrorFromWithinAnUpdate() {
    for (int i = 0; i < ring.size(); i++) {
      KringleMap<Order> local = ring.node(i).store().map("orders", Order.class);
      service(i)
          .handle(key ->
              local
                  .update(
                      key,
                      old -> {
                        throw new ServiceException("out-of-stock", ORDER);
                      })
                  .await()
                  .written());
    }

    assertThatThrownBy(
            () -> service(0).call("key", "1", CallOptions.timeout(Duration.ofMinutes(1))).await())
        .isInstanceOfSatisfying(
            ServiceException.class, error -> assertThat(error.body(Order.class)).isEqualTo(ORDER));
    assertThat(store.map("orders", Order.class).get("1").await()).isEmpty();
  }

  @Test
  void aTopicIsNotCountedOrDeletedAsARecord() {
    store.put(".a", "value").await();
    ring.node(0).topics().publish(".topic", "a message").await();

    assertThat(store.count("").await()).isEqualTo(1);
    assertThat(store.deleteByPrefix(".").await()).isEqualTo(1);
  }

  private KringleService<String, Boolean> service(int node) {
    return ring.node(node).services().service("order", String.class, Boolean.class);
  }
}
