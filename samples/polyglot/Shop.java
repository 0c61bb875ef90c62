import io.kringle.Kringle;
import io.kringle.TaskOptions;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;

/** Places orders as tasks, and prints the receipts that come back as messages. */
public final class Shop {
  record Order(String customer, String product, int count) {}

  record Receipt(String customer, long spentCents) {}

  public static void main(String[] arguments) throws InterruptedException {
    List<Order> orders =
        List.of(
            new Order("ann", "kringle", 2), new Order("bob", "tea", 1), new Order("ann", "tea", 1));
    CountDownLatch open = new CountDownLatch(orders.size());
    try (Kringle ring =
        Kringle.builder().config(Path.of(arguments[0], "kringle.conf")).startAndWait()) {
      ring.topics()
          .topic("receipts", Receipt.class)
          .subscribe(
              receipt -> {
                System.out.printf(
                    "Java: %s has spent %d cents%n", receipt.customer(), receipt.spentCents());
                open.countDown();
              })
          .await();
      for (Order order : orders) {
        ring.tasks().queue("orders", Order.class).enqueue(order, TaskOptions.DEFAULT).await();
      }
      open.await();
    }
  }
}
