package io.kringle.cli.demo;

import io.kringle.KeyLocation;
import io.kringle.NodeInfo;
import io.kringle.cli.blobs.BlobClient;
import io.kringle.cli.client.BoundedOperations;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.load.BulkLoader;
import io.kringle.cli.load.LoadBatch;
import io.kringle.cli.load.LoadCounts;
import io.kringle.cli.node.RingDiagram;
import io.kringle.cli.support.Progress;
import io.kringle.cli.support.Terminal;
import io.kringle.common.Bytes;
import io.kringle.http.model.AdminPaths;
import io.kringle.http.model.RingJson;
import io.kringle.store.http.StoreJson;
import io.kringle.store.http.StorePaths;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;

/**
 * Runs the demo, a scripted tour of the features. Each step verifies its result, and throws a
 * {@link DemoFailure} if the result is incorrect.
 */
final class Demo {
  private static final int NODES = 5;

  private static final int UPDATES_PER_NODE = 50;
  private static final int LOOKUPS = 1_000;

  private static final int BATCH_SIZE = 500;
  private static final int CONCURRENT_BATCHES = 6;
  private static final int MIN_RECORDS = 30_000;

  private static final int BLOB_MIB = 8;
  private static final String HOT_KEY = "hot counter";

  private final DemoRing ring;
  private final PrintStream out;
  private final long start = System.nanoTime();

  Demo(DemoRing ring, PrintStream out) {
    this.ring = ring;
    this.out = out;
  }

  void run() throws InterruptedException, IOException {
    form();
    List<UnicodeRecords.Row> records = load();
    lookUp(records);
    count();
    String killed = killLeader();
    readBack(records);
    publishAndAnycast();
    joinSixth();
    restart(killed);
    readThrough(killed, records);
    pushBlob();
    out.println();
  }

  private void form() throws InterruptedException {
    step("Five processes find each other and form a ring");
    ring.start(IntStream.rangeClosed(1, NODES).mapToObj(i -> "node-" + i).toList());
    ring.awaitSettled();
    draw();
  }

  private void draw() {
    out.println(
        RingDiagram.of(ring.clients().get(0).get(AdminPaths.NODES).read(RingJson.Ring.class)));
  }

  private List<UnicodeRecords.Row> load() throws InterruptedException {
    step("The named Unicode characters are loaded into the store, with three replicas each");
    List<UnicodeRecords.Row> records = UnicodeRecords.all();
    DemoFailure.unless(
        records.size() >= MIN_RECORDS,
        "the demo loads the names of Unicode characters as sample data, but this JDK has only "
            + records.size()
            + " names; use a complete JDK");
    Progress progress = progress("loaded", records.size());
    LoadCounts counts = new LoadCounts();
    BulkLoader loader = new BulkLoader(ring.clients(), LoadBatch.Target.RECORDS, counts, progress);
    for (int i = 0; i < records.size(); i++) {
      loader.put(i + 1L, records.get(i).key(), records.get(i).value());
    }
    loader.finish();
    progress.finish();
    DemoFailure.unless(
        counts.stored() == records.size() && counts.refused() == 0,
        counts.refused() + " of " + records.size() + " records were refused: " + counts.refusals());
    return records;
  }

  private void lookUp(List<UnicodeRecords.Row> records) {
    step("Lookups are routed from any node to the owner of the key");
    Map<Integer, Integer> byHops = new ConcurrentSkipListMap<>();
    AtomicInteger unanswered = new AtomicInteger();
    List<NodeClient> nodes = ring.clients();
    // On a busy machine, the nodes would shed part of a larger burst.
    BoundedOperations lookups = new BoundedOperations(NODES);
    for (int i = 0; i < LOOKUPS; i++) {
      NodeClient node = nodes.get(i % nodes.size());
      String key = records.get((int) ((long) i * records.size() / LOOKUPS)).key();
      lookups.submit(
          node.get(AdminPaths.LOCATE, key),
          response ->
              response
                  .as(KeyLocation.class)
                  .hops()
                  .ifPresentOrElse(
                      hops -> byHops.merge(hops, 1, Integer::sum), unanswered::incrementAndGet));
    }
    lookups.await();
    DemoFailure.unless(!byHops.isEmpty(), "no lookup reached the owner of its key");
    byHops.forEach(
        (hops, count) -> print("  %d hop%s  %,5d lookups", hops, hops == 1 ? " " : "s", count));
    // An owner has only a second to respond, which a busy machine can exceed.
    if (unanswered.get() > 0) {
      print("  the owner was too slow for %,d lookups", unanswered.get());
    }
  }

  private void count() {
    int expected = NODES * UPDATES_PER_NODE;
    step("Five nodes update one record " + UPDATES_PER_NODE + " times each, concurrently");
    DemoCounter counter = new DemoCounter("counter");
    List<NodeClient> nodes = ring.clients();
    counter.create(nodes.get(0));
    BoundedOperations updates = new BoundedOperations(NODES);
    for (int i = 0; i < expected; i++) {
      NodeClient node = nodes.get(i % nodes.size());
      updates.submit(() -> counter.increment(node));
    }
    updates.await();
    long value = counter.read(nodes.getLast());
    print(
        "  the counter has reached %d; %d updates conflicted and were retried",
        value, counter.conflicts());
    DemoFailure.unless(
        value == expected,
        "the counter's final value is " + value + ", but the increments add up to " + expected);
  }

  private String killLeader() throws InterruptedException {
    step("The daddy node (leader) of a hot key is killed during reads and updates");
    DemoCounter counter = new DemoCounter(HOT_KEY);
    counter.create(ring.clients().get(0));
    String leader = leaderOf(HOT_KEY, ring.clients().get(0));
    List<NodeClient> survivors =
        ring.live().stream().filter(name -> !name.equals(leader)).map(ring::client).toList();
    DemoTraffic traffic = new DemoTraffic(counter);
    traffic.start(survivors);

    awaitProgress(traffic, 50);
    print("  daddy of '%s': %s, process %d; kill -9", HOT_KEY, leader, ring.process(leader).pid());
    ring.process(leader).kill();
    awaitProgress(traffic, 200);
    traffic.stop();
    long value = counter.read(survivors.get(0));
    print("  new daddy: %s", leaderOf(HOT_KEY, survivors.get(0)));
    print(
        "  longest pause of reads %d ms, of updates %d ms; %,d reads succeeded; %,d updates were"
            + " acknowledged and %d have an unknown outcome; the counter is at %,d",
        traffic.reads.longestPauseMillis(),
        traffic.updates.longestPauseMillis(),
        traffic.reads.count(),
        traffic.updates.count(),
        traffic.unknown(),
        value);
    DemoFailure.unless(
        value >= traffic.updates.count() && value <= traffic.updates.count() + traffic.unknown(),
        "the counter's value " + value + " does not match the number of acknowledged updates");
    return leader;
  }

  private static void awaitProgress(DemoTraffic traffic, long more) throws InterruptedException {
    long reads = traffic.reads.count() + more;
    long updates = traffic.updates.count() + more;
    DemoFailure.await(
        () -> traffic.reads.count() >= reads && traffic.updates.count() >= updates,
        () -> "the demo's background reads and updates no longer make progress");
  }

  private String leaderOf(String key, NodeClient node) {
    KeyLocation location = node.get(AdminPaths.LOCATE, key).read(KeyLocation.class);
    return ring.nameOf(location.replica().leader().orElse(""));
  }

  private void readBack(List<UnicodeRecords.Row> records) {
    step("Every record is read back and compared");
    Progress progress = progress("compared", records.size());
    compare(records, ring.clients(), progress);
    progress.finish();
  }

  private Progress progress(String label, int total) {
    return new Progress(label, done -> (double) done / total, out, Terminal.isOut());
  }

  /** Reads a sample of the records through one node. */
  private void readThrough(String name, List<UnicodeRecords.Row> records) {
    List<UnicodeRecords.Row> some =
        IntStream.range(0, records.size()).filter(i -> i % 20 == 0).mapToObj(records::get).toList();
    compare(some, List.of(ring.client(name)), done -> {});
    print("  %,d records were read through this node and compared with the originals", some.size());
  }

  private static void compare(
      List<UnicodeRecords.Row> records, List<NodeClient> nodes, LongConsumer progress) {
    BoundedOperations reads = new BoundedOperations(CONCURRENT_BATCHES);
    AtomicLong compared = new AtomicLong();
    for (int i = 0; i < records.size(); i += BATCH_SIZE) {
      List<UnicodeRecords.Row> some = records.subList(i, Math.min(records.size(), i + BATCH_SIZE));
      NodeClient node = nodes.get(i / BATCH_SIZE % nodes.size());
      List<StoreJson.Operation> operations =
          some.stream().map(row -> LoadBatch.get(row.key())).toList();
      reads.submit(
          node.post(StorePaths.BATCH).json(new StoreJson.Batch(operations)),
          response -> {
            compare(some, response.as(StoreJson.Results.class).results());
            progress.accept(compared.addAndGet(some.size()));
          });
    }
    reads.await();
  }

  private static void compare(List<UnicodeRecords.Row> records, List<StoreJson.Result> results) {
    for (int i = 0; i < records.size(); i++) {
      UnicodeRecords.Row record = records.get(i);
      String value = results.get(i).content().value().orElse("");
      DemoFailure.unless(Bytes.utf8(value).equals(record.value()), record.key() + " has changed");
    }
  }

  private void publishAndAnycast() throws InterruptedException, IOException {
    step(
        "A message is published to a subscriber on each node; "
            + DemoTopics.ANYCASTS
            + " anycasts go to one subscriber each");
    new DemoTopics(ring, out).run();
  }

  private void joinSixth() throws InterruptedException {
    step("A sixth node joins and receives its arc (key range)");
    String name = "node-" + (NODES + 1);
    ring.startOne(name, ring.seed());
    ring.awaitSettled();
    printRecordCount(name);
    draw();
  }

  private void restart(String killed) throws InterruptedException {
    step("The killed node restarts with its data");
    String before = ring.process(killed).id();
    ring.startOne(killed, ring.seed());
    DemoFailure.unless(
        ring.process(killed).id().equals(before),
        killed + " restarted with a different node id than it had before");
    ring.awaitSettled();
    printRecordCount(killed);
  }

  private void pushBlob() throws IOException {
    step("A blob of " + BLOB_MIB + " MiB spreads from one node to all others, piece by piece");
    List<NodeClient> nodes = ring.clients();
    byte[] content = new byte[BLOB_MIB << 20];
    new Random(1).nextBytes(content);
    BlobClient source = new BlobClient(nodes.get(0));
    var blob =
        source.put(
            new ByteArrayInputStream(content),
            content.length,
            Optional.of("model"),
            Optional.of(1),
            sent -> {});
    long start = System.nanoTime();
    var pushed =
        source.push(
            "model",
            Optional.empty(),
            result ->
                DemoFailure.unless(
                    result.failure().isEmpty(),
                    result.name() + " did not get the blob: " + result.failure().orElse("")));
    print(
        "  %d nodes have all %d pieces after %.1f s",
        pushed.nodes(), blob.pieces(), (System.nanoTime() - start) / 1e9);
    DemoFailure.unless(pushed.nodes() == nodes.size(), "the push did not reach every node");
    try (InputStream copy = new BlobClient(nodes.getLast()).open("model")) {
      DemoFailure.unless(Arrays.equals(copy.readAllBytes(), content), "the blob has changed");
    }
  }

  private void printRecordCount(String name) {
    NodeInfo view = ring.client(name).get(AdminPaths.NODE).read(NodeInfo.class);
    long records = view.arcs().stream().mapToLong(NodeInfo.Replica::records).sum();
    print("  %s leads its arc and stores about %,d records", name, records);
    DemoFailure.unless(records > 0, name + " has no records");
  }

  private void step(String title) {
    print("%n%5.1f s  %s", (System.nanoTime() - start) / 1e9, title);
  }

  @SuppressWarnings("AnnotateFormatMethod") // Justification: the annotation is not a dependency.
  private void print(String format, Object... arguments) {
    out.println(String.format(Locale.ROOT, format, arguments));
  }
}
