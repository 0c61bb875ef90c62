import com.sun.net.httpserver.HttpServer;
import io.kringle.GroupOptions;
import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.KringleQueue;
import io.kringle.SubscribeOptions;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Stands in for the Spring Boot application of the examples: it takes the same variables, and
 * answers the same probes. It calls the ring all the time, and prints each outcome for ledger.py.
 */
final class Shop {
  private static final int PAUSE_MILLIS = 500;

  private final Kringle node = Kringle.builder().environment(System.getenv()).startAndWait();
  private final KringleQueue<String> orders = node.tasks().queue("shop-orders", String.class);
  private final ScheduledExecutorService callers = Executors.newScheduledThreadPool(4);
  private volatile boolean isInGroup;

  public static void main(String[] arguments) throws IOException {
    try {
      new Shop().run();
    } catch (KringleException failure) {
      print("cannot-start", failure.getMessage());
      System.exit(1);
    }
  }

  private void run() throws IOException {
    Runtime.getRuntime().addShutdownHook(new Thread(this::stop));
    node.ended().exceptionally(failure -> print("ended", failure.getMessage()));
    orders.work(order -> print("handled task", order));
    for (Runnable call : List.<Runnable>of(this::put, this::count, this::enqueue, this::publish)) {
      callers.scheduleWithFixedDelay(() -> attempt(call), 0, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
    }
    HttpServer server = HttpServer.create(new InetSocketAddress(8080), 0);
    server.setExecutor(Executors.newCachedThreadPool());
    serve(server, "/actuator/health/liveness", () -> require(node.health().await().isLive()));
    serve(server, "/actuator/health/readiness", () -> require(node.health().await().isReady()));
    serve(server, "/records", this::records);
    server.start();
  }

  private void put() {
    String key = "shop/" + UUID.randomUUID();
    node.store().put(key, key).await();
    print("acknowledged put", key);
    if (!node.store().get(key).await().text().orElse("").equals(key)) {
      throw new IllegalStateException("a read missed the acknowledged write of " + key);
    }
  }

  private void count() {
    print("sent increment", 1);
    print("acknowledged increment", node.store().increment("shop/counter", 1).await());
  }

  private void enqueue() {
    String order = UUID.randomUUID().toString();
    orders.enqueue(order).await();
    print("acknowledged task", order);
  }

  private void publish() {
    if (!isInGroup) {
      GroupOptions options = GroupOptions.DEFAULT.from(new SubscribeOptions.Start.Oldest());
      node.topics()
          .join("shop-news", "shop", message -> print("handled message", message.text()), options)
          .await();
      isInGroup = true;
    }
    String message = UUID.randomUUID().toString();
    node.topics().publish("shop-news", message).await();
    print("acknowledged message", message);
  }

  private String records() {
    StringBuffer lines = new StringBuffer();
    node.store()
        .forEach("shop/", each -> lines.append(each.key() + " " + each.text().orElseThrow() + "\n"))
        .await();
    return lines.toString();
  }

  /** Finishes the calls in progress first, as Spring does. */
  private void stop() {
    callers.shutdown();
    try {
      callers.awaitTermination(1, TimeUnit.MINUTES);
      node.stop().await();
    } catch (InterruptedException | KringleException failure) {
      print("failed STOP", failure);
    }
  }

  private static void attempt(Runnable call) {
    try {
      call.run();
    } catch (KringleException failure) {
      print("failed " + failure.kind(), failure.getMessage());
    } catch (RuntimeException failure) {
      print("failed EXCEPTION", failure);
    }
  }

  private static void serve(HttpServer server, String path, Supplier<String> body) {
    server.createContext(
        path,
        exchange -> {
          try (exchange) {
            byte[] bytes = body.get().getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(bytes);
          }
        });
  }

  /** An exception closes the connection, which fails a probe. */
  private static String require(boolean isUp) {
    if (!isUp) {
      throw new IllegalStateException("down");
    }
    return "up";
  }

  private static Void print(String event, Object detail) {
    System.out.println("shop: " + event + " " + detail);
    return null;
  }
}
