import io.kringle.GroupOptions;
import io.kringle.Kringle;
import io.kringle.KringleQueue;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Queue;
import java.util.Scanner;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/**
 * The application of the scenario full-size. It takes a client's settings and the numbers of
 * records, tasks and messages, and answers each command on its input with one line.
 *
 * <p>Records, tasks and messages are numbered, and their content follows from their number. A call
 * of the mixed load that fails is counted and repeated, so every number that was used must be found.
 */
final class FullSize {
  private static final String NAME = "full-size";
  private static final int RECORD_BYTES = 1_000;
  private static final int ITEM_BYTES = 100;
  private static final int IN_FLIGHT = 256;
  private static final int HANDLERS = 64;
  private static final long CALL_INTERVAL_NANOS = 1_000_000;

  private final Kringle node;
  private final KringleQueue<byte[]> queue;
  private final AtomicReference<Throwable> failure = new AtomicReference<>();
  private final ScheduledExecutorService load = Executors.newSingleThreadScheduledExecutor();
  private final Queue<Long> latencyNanos = new ConcurrentLinkedQueue<>();
  private final Queue<Throwable> failedCalls = new ConcurrentLinkedQueue<>();
  private final Semaphore endedCalls = new Semaphore(0);
  private final int initialRecords;
  private int records;
  private int tasks;
  private int messages;
  private int calls;
  private long lapBegunAt;

  private FullSize(String[] arguments) {
    node = Kringle.builder().config(Path.of(arguments[0])).startAndWait();
    queue = node.tasks().queue(NAME, byte[].class);
    initialRecords = Integer.parseInt(arguments[1]);
    records = initialRecords;
    tasks = Integer.parseInt(arguments[2]);
    messages = Integer.parseInt(arguments[3]);
  }

  public static void main(String[] arguments) throws InterruptedException {
    Locale.setDefault(Locale.ROOT);
    PrintStream answers = System.out;
    System.setOut(System.err);
    FullSize application = new FullSize(arguments);
    try (Scanner commands = new Scanner(System.in)) {
      while (commands.hasNext()) {
        String result = application.run(commands.next());
        Throwable failed = application.failure.get();
        answers.println(failed == null ? "ok " + result : "failed " + failed);
      }
    } catch (RuntimeException thrown) {
      answers.println("failed " + thrown);
    }
    System.exit(0);
  }

  private String run(String command) throws InterruptedException {
    return switch (command) {
      case "put-records" -> repeat(records, this::put);
      case "enqueue-tasks" -> repeat(tasks, this::enqueue);
      case "publish-messages" -> {
        node.topics().join(NAME, NAME, message -> {}, GroupOptions.DEFAULT).await().close();
        yield repeat(messages, this::publish);
      }
      case "fill-caches" -> repeat(records / 3, this::get);
      case "get-records" -> repeat(records, this::get);
      case "count-records" -> count();
      case "start-load" -> startLoad();
      case "lap" -> lap();
      case "stop-load" -> stopLoad();
      case "work-tasks" -> {
        Arrivals arrivals = new Arrivals();
        queue.work((task, context) -> arrivals.add(task), HANDLERS);
        yield arrivals.await(tasks);
      }
      case "consume-messages" -> {
        Arrivals arrivals = new Arrivals();
        GroupOptions options = GroupOptions.DEFAULT.concurrency(IN_FLIGHT);
        node.topics().join(NAME, NAME, each -> arrivals.add(each.payload()), options).await();
        yield arrivals.await(messages);
      }
      default -> throw new IllegalArgumentException("unknown command " + command);
    };
  }

  private static byte[] content(int number, int size) {
    byte[] bytes = new byte[size];
    new SplittableRandom(number).nextBytes(bytes);
    return ByteBuffer.wrap(bytes).putInt(number).array();
  }

  private void check(boolean condition, String fault, long number) {
    if (!condition) {
      failure.compareAndSet(null, new AssertionError(fault.formatted(number)));
    }
  }

  private CompletionStage<?> put(int number) {
    return node.store().put(NAME + "/" + number, content(number, RECORD_BYTES));
  }

  private CompletionStage<?> get(int number) {
    return node.store()
        .get(NAME + "/" + number)
        .thenApply(entry -> Arrays.equals(entry.value().orElse(null), content(number, RECORD_BYTES)))
        .thenAccept(isIntact -> check(isIntact, "record %d is lost or wrong", number));
  }

  private CompletionStage<?> enqueue(int number) {
    return queue.enqueue(content(number, ITEM_BYTES));
  }

  private CompletionStage<?> publish(int number) {
    return node.topics().publish(NAME, content(number, ITEM_BYTES));
  }

  private String count() {
    long begunAt = System.nanoTime();
    long counted = node.store().count(NAME + "/").await();
    check(counted == records, "the count is off by %d", counted - records);
    return rate(records, begunAt);
  }

  private String repeat(int count, IntFunction<CompletionStage<?>> call)
      throws InterruptedException {
    long begunAt = System.nanoTime();
    Semaphore slots = new Semaphore(IN_FLIGHT);
    for (int number = 0; number < count && failure.get() == null; number++) {
      slots.acquire();
      call.apply(number)
          .whenComplete(
              (result, thrown) -> {
                failure.compareAndSet(null, thrown);
                slots.release();
              });
    }
    slots.acquire(IN_FLIGHT);
    return rate(count, begunAt);
  }

  private static String rate(int count, long begunAt) {
    double seconds = (System.nanoTime() - begunAt) / 1e9;
    return "%d in %.1f s, %.0f a second".formatted(count, seconds, count / seconds);
  }

  private String startLoad() {
    long begunAt = System.nanoTime();
    lapBegunAt = begunAt;
    load.scheduleAtFixedRate(() -> call(begunAt), 0, CALL_INTERVAL_NANOS, TimeUnit.NANOSECONDS);
    return "gets, puts, tasks and messages";
  }

  /** A latency counts from when its call was due, so that a stall delays all calls behind it. */
  private void call(long begunAt) {
    long dueAt = begunAt + calls * CALL_INTERVAL_NANOS;
    switch (calls++ % 10) {
      case 0 -> attempt(this::enqueue, tasks++, dueAt);
      case 2 -> attempt(this::publish, messages++, dueAt);
      case 4, 6, 8 -> attempt(this::put, records++, dueAt);
      default -> attempt(this::get, ThreadLocalRandom.current().nextInt(initialRecords), dueAt);
    }
  }

  private void attempt(IntFunction<CompletionStage<?>> call, int number, long dueAt) {
    call.apply(number)
        .whenComplete(
            (result, thrown) -> {
              if (thrown == null) {
                latencyNanos.add(System.nanoTime() - dueAt);
                endedCalls.release();
              } else {
                failedCalls.add(thrown);
                CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS)
                    .execute(() -> attempt(call, number, dueAt));
              }
            });
  }

  private String failures() {
    List<Throwable> failed =
        Stream.generate(failedCalls::poll).takeWhile(Objects::nonNull).toList();
    return failed.isEmpty() ? "" : "; %d calls failed: %s".formatted(failed.size(), failed.get(0));
  }

  private String lap() {
    long[] sorted = latencyNanos.stream().mapToLong(Long::longValue).sorted().toArray();
    latencyNanos.clear();
    String rate = rate(sorted.length, lapBegunAt);
    lapBegunAt = System.nanoTime();
    return "%s, p50 %.1f ms, p99 %.0f ms"
        .formatted(rate, sorted[sorted.length / 2] / 1e6, sorted[sorted.length / 100 * 99] / 1e6)
        + failures();
  }

  private String stopLoad() throws InterruptedException {
    load.shutdown();
    boolean hasEnded =
        load.awaitTermination(1, TimeUnit.MINUTES)
            && endedCalls.tryAcquire(calls, 1, TimeUnit.MINUTES);
    check(hasEnded, "some of the %d calls never ended", calls);
    return calls + " calls" + failures();
  }

  /** The tasks or messages that have reached a handler, at least once each. */
  private final class Arrivals {
    private final BitSet seen = new BitSet();
    private final Semaphore distinct = new Semaphore(0);

    synchronized void add(byte[] item) {
      int number = ByteBuffer.wrap(item).getInt();
      check(Arrays.equals(item, content(number, ITEM_BYTES)), "item %d is wrong", number);
      if (!seen.get(number)) {
        seen.set(number);
        distinct.release();
      }
    }

    String await(int count) throws InterruptedException {
      long begunAt = System.nanoTime();
      int left = count;
      while (left > 0 && distinct.tryAcquire(Math.min(left, 1_000), 1, TimeUnit.MINUTES)) {
        left -= Math.min(left, 1_000);
      }
      check(left == 0, "%d items have not arrived", left - distinct.availablePermits());
      return rate(count, begunAt);
    }
  }
}
