import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.kringle.CallOptions;
import io.kringle.Kringle;
import io.kringle.KringleBuilder;
import io.kringle.KringleService;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.ZonedDateTime;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.LoggerFactory;

/** Starts two nodes, and uses each library whose version Spring Boot manages. */
final class NodeCheck {
  record Order(BigDecimal total, Optional<ZonedDateTime> due) {}

  private static final Order ORDER =
      new Order(
          new BigDecimal("100.00"),
          Optional.of(ZonedDateTime.parse("2026-10-25T02:30+01:00[Europe/Berlin]")));

  public static void main(String[] arguments) throws IOException {
    ((Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME)).setLevel(Level.ERROR);
    try (Kringle first = builder().http("127.0.0.1:0").startAndWait();
        Kringle second = builder().seeds(first.endpoint()).startAndWait()) {
      join(first.store().map("orders", Order.class).put("order", ORDER));
      expect(ORDER, join(second.store().map("orders", Order.class).get("order")).orElseThrow());
      expect(ORDER, join(echo(second).call("key", ORDER, CallOptions.timeout("30s"))));

      CompletableFuture<Order> task = new CompletableFuture<>();
      second.tasks().queue("orders", Order.class).work(task::complete);
      join(first.tasks().queue("orders", Order.class).enqueue(ORDER));
      expect(ORDER, join(task));

      expectInResponse(first, "/v1/kv/orders/order", "100.00");
      expectInResponse(first, "/metrics", "kringle_refused_total");
      expectInResponse(first, "/metrics", "jvm_memory_used_bytes");
    }
    System.out.println("two nodes served records, calls, tasks, HTTP and metrics");
  }

  private static KringleBuilder builder() {
    return Kringle.builder().beforeJoin(node -> echo(node).handle((order, call) -> order));
  }

  private static KringleService<Order, Order> echo(Kringle node) {
    return node.services().service("echo", Order.class, Order.class);
  }

  private static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  private static void expect(Order expected, Order actual) {
    if (!expected.equals(actual)) {
      throw new AssertionError("expected " + expected + ", got " + actual);
    }
  }

  private static void expectInResponse(Kringle node, String path, String expected)
      throws IOException {
    URI uri = URI.create("http://" + node.httpEndpoint().orElseThrow() + path);
    try (InputStream body = uri.toURL().openStream()) {
      String text = new String(body.readAllBytes(), StandardCharsets.UTF_8);
      if (!text.contains(expected)) {
        throw new AssertionError(path + " lacks " + expected + ": " + text);
      }
    }
  }
}
