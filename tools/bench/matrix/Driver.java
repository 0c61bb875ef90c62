import io.kringle.BlobOptions;
import io.kringle.CallOptions;
import io.kringle.DurableEntity;
import io.kringle.EntityType;
import io.kringle.GroupOptions;
import io.kringle.IndexField;
import io.kringle.IndexQuery;
import io.kringle.Kringle;
import io.kringle.KringleCache;
import io.kringle.KringleMap;
import io.kringle.Lease;
import io.kringle.ScanOptions;
import io.kringle.Update;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.IntStream;
import tools.jackson.databind.json.JsonMapper;

/** The driver of the matrix for Java; drivers.py describes its input and output. */
final class Driver {
  private static final int GROUP = 20;
  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final EntityType<Item, Long> LATEST = EntityType.of("latest", Item.class, Long.class);
  private static final String FEATURES =
      "get put indexed-put update increment scan query transaction publish deliver enqueue task call"
          + " entity cache-get cache-put lease saga blob";

  /** Public, because Kringle reads and writes it as JSON. */
  public record Item(int group, long rank, String text) {}

  /** One call, whose item has a rank that no other has. */
  private record Call(String key, Item item) {}

  private final Kringle node;
  private final AtomicLong ranks = new AtomicLong();
  private final Map<Long, CompletableFuture<Void>> awaited = new ConcurrentHashMap<>();

  private Driver(Kringle node) {
    this.node = node;
    node.services().service("echo", Item.class, Item.class).handle(item -> item);
    node.entities()
        .register(
            DurableEntity.of(
                LATEST,
                Item.class,
                new Item(0, 0, ""),
                (_, item, effect) -> effect.persist(item).reply(item.rank())));
    node.sagas().define("two-steps", Item.class).step("one", (_, _) -> {}).step("two", (_, _) -> {}).register();
    node.tasks().queue("java", Item.class).work((item, _) -> arrived(item), 64);
    node.topics().topic("java", Item.class).join("all", (item, _) -> arrived(item), GroupOptions.DEFAULT).await();
  }

  public static void main(String[] arguments) throws IOException {
    PrintStream answers = System.out;
    // The node logs to standard output.
    System.setOut(System.err);
    try (Kringle node = Kringle.builder().config(Path.of(arguments[0], "kringle.conf")).startAndWait()) {
      Driver driver = new Driver(node);
      answers.println(FEATURES);
      var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
      for (String line = input.readLine(); line != null; line = input.readLine()) {
        answers.println(JsonMapper.shared().writeValueAsString(driver.new Run(line.split(" ")).result()));
      }
    }
  }

  private void arrived(Item item) {
    CompletableFuture<Void> waiter = awaited.remove(item.rank());
    if (waiter != null) {
      waiter.complete(null);
    }
  }

  /** Ends when a handler has got the item. */
  private Function<Call, CompletionStage<?>> untilHandled(Function<Item, CompletionStage<?>> send) {
    return call -> {
      CompletableFuture<Void> handled = new CompletableFuture<>();
      awaited.put(call.item().rank(), handled);
      return send.apply(call.item()).thenCompose(_ -> handled.orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS));
    };
  }

  private Function<Call, CompletionStage<?>> operation(String feature, int size) {
    KringleMap<Item> plain = node.store().map("plain-" + size, Item.class);
    KringleMap<Item> indexed = node.store().map("indexed-" + size, Item.class);
    KringleCache<Item> cache = node.caches().cache("cache-" + size, Item.class);
    var unread = node.topics().topic("unread", Item.class);
    var backlog = node.tasks().queue("backlog", Item.class);
    var echo = node.services().service("echo", Item.class, Item.class);
    var sagas = node.sagas().saga("two-steps", Item.class);
    var left = node.store().map("left", Item.class);
    return switch (feature) {
      case "fill" -> {
        indexed.index("by-group", IndexField.number("group"), IndexField.number("rank")).await();
        yield it ->
            plain
                .put(it.key(), it.item())
                .thenCompose(_ -> indexed.put(it.key(), it.item()))
                .thenCompose(_ -> cache.put(it.key(), it.item()));
      }
      case "get" -> it -> plain.get(it.key());
      case "put" -> it -> plain.put(it.key(), it.item());
      case "indexed-put" -> it -> indexed.put(it.key(), it.item());
      case "update" -> it -> plain.update(it.key(), _ -> Update.set(it.item()));
      case "increment" -> it -> node.store().increment("counters/" + it.key(), 1);
      case "scan" -> it -> node.store().scan(ScanOptions.prefix("plain-%d/%d/".formatted(size, it.item().group())));
      case "query" -> it -> indexed.query(IndexQuery.on("by-group").equalTo(it.item().group()).descending());
      case "transaction" ->
          it ->
              node.store()
                  .transact(transaction -> {
                    transaction.map(plain).get(it.key());
                    transaction.map(left).put("java-" + it.item().rank(), it.item());
                    transaction.put("right/java-" + it.item().rank(), "1");
                  });
      case "publish" -> it -> unread.publish(it.item());
      case "deliver" -> untilHandled(node.topics().topic("java", Item.class)::publish);
      case "enqueue" -> it -> backlog.enqueue(it.item());
      case "task" -> untilHandled(node.tasks().queue("java", Item.class)::enqueue);
      case "call" -> it -> echo.call(it.key(), it.item(), CallOptions.timeout(PATIENCE));
      case "entity" -> it -> node.entities().of(LATEST).ref(it.key()).ask(it.item());
      case "cache-get" -> it -> cache.get(it.key());
      case "cache-put" -> it -> cache.put(it.key(), it.item());
      case "lease" ->
          it -> node.leases().acquire("java-" + it.item().rank(), PATIENCE, PATIENCE).thenCompose(Lease::release);
      case "saga" ->
          it -> {
            String id = "java-" + it.item().rank();
            return sagas.start(id, it.item()).thenCompose(_ -> sagas.outcome(id, PATIENCE));
          };
      case "blob" ->
          it -> {
            byte[] content = (it.item().rank() + it.item().text()).getBytes(StandardCharsets.UTF_8);
            return node.blobs().put(new ByteArrayInputStream(content), BlobOptions.DEFAULT);
          };
      default -> throw new IllegalArgumentException("there is no feature " + feature);
    };
  }

  /** The calls of one line of the input. A fill makes one for each key. */
  private final class Run {
    private final Queue<Long> micros = new ConcurrentLinkedQueue<>();
    private final Queue<String> errors = new ConcurrentLinkedQueue<>();
    private final AtomicLong filled = new AtomicLong();
    private final boolean isFill;
    private final int callers;
    private final int keys;
    private final long nanos;
    private final SplittableRandom random;
    private final String text;
    private final Function<Call, CompletionStage<?>> operation;
    private long began;

    Run(String[] words) {
      isFill = words[0].equals("fill");
      callers = Integer.parseInt(words[1]);
      keys = Integer.parseInt(words[2]);
      nanos = (long) (Double.parseDouble(words[3]) * 1e9);
      random = new SplittableRandom(Long.parseLong(words[4]));
      text = words[5];
      operation = operation(words[0], text.length());
    }

    Map<String, Object> result() {
      List<CompletableFuture<Void>> ends = new ArrayList<>();
      began = System.nanoTime();
      IntStream.range(0, callers).forEach(_ -> {
        ends.add(new CompletableFuture<>());
        next(random.split(), ends.getLast());
      });
      ends.forEach(CompletableFuture::join);
      return Map.of("seconds", (System.nanoTime() - began) / 1e9, "micros", micros, "errors", errors);
    }

    private void next(SplittableRandom own, CompletableFuture<Void> end) {
      long start = System.nanoTime();
      int key = isFill ? (int) filled.getAndIncrement() : own.nextInt(keys);
      if (isFill ? key >= keys : start - began >= nanos) {
        end.complete(null);
        return;
      }
      Item item = new Item(key / GROUP, ranks.incrementAndGet(), text);
      operation
          .apply(new Call(key / GROUP + "/" + key % GROUP, item))
          .whenComplete((_, failure) -> {
            if (failure == null) {
              micros.add((System.nanoTime() - start) / 1_000);
              next(own, end);
            } else {
              errors.add(failure.toString());
              // A rejection comes at once, and a retry from here would recurse.
              CompletableFuture.delayedExecutor(10, TimeUnit.MILLISECONDS).execute(() -> next(own, end));
            }
          });
    }
  }
}
