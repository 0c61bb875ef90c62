package io.kringle.bench;

import io.kringle.BlobDelivery;
import io.kringle.BlobInfo;
import io.kringle.BlobOptions;
import io.kringle.Kringle;
import io.kringle.KringleBlobs;
import io.kringle.KringleFuture;
import io.kringle.bench.measure.Load;
import io.kringle.bench.measure.Measured;
import io.kringle.bench.measure.ProcessorTime;
import io.kringle.bench.measure.ResultLine;
import io.kringle.bench.measure.Rounds;
import io.kringle.blobs.messages.Manifest;
import io.kringle.common.Sha256;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * Compares the distribution of a blob with libtorrent, and measures a large blob's effect on puts,
 * and a put among many blobs.
 */
final class BlobBenchmark {
  private static final String DEFAULTS =
      "--what limited,unlimited,large --mb 256 --receivers 6 --mb-per-second 20 --rounds 3"
          + " --large-mb 2000 --puts-per-second 500 --quiet-seconds 15 --durability fsync"
          + " --security open --python /usr/bin/python3 --blobs 100000 --samples 200";
  private static final int MB = 1_000_000;
  private static final int KEYS = 10_000;
  private static final double MAX_TIME_RATIO = 1.3;
  private static final double MAX_P99_RATIO = 3;

  private static final double MAX_PUT_RATIO = 2;
  private static final int CONCURRENT_PUTS = 32;

  private final BenchOptions options;
  private final SplittableRandom random = new SplittableRandom(1);

  private record Round(double seconds, double cpuSeconds) {}

  private BlobBenchmark(BenchOptions options) {
    this.options = options;
  }

  public static void main(String[] given) throws IOException, InterruptedException {
    BenchOptions options = BenchOptions.parse(given, DEFAULTS);
    BlobBenchmark benchmark = new BlobBenchmark(options);
    int rate = options.number("mb-per-second");
    boolean holds =
        options.runParts(
            "what",
            Map.of(
                "limited", () -> benchmark.distribute(rate),
                "unlimited", () -> benchmark.distribute(0),
                "large", () -> benchmark.large(rate),
                "many", benchmark::many));
    System.exit(holds ? 0 : 1);
  }

  private BenchRing ring(int nodes, int rate) throws IOException, InterruptedException {
    return new BenchRing(
        NodeRole.PLAIN,
        options.text("durability"),
        nodes,
        nodes,
        options.text("security"),
        "blobs.upload-rate=" + (long) rate * MB,
        "blobs.download-rate=" + (long) rate * MB);
  }

  private Path randomFile(BenchRing ring, int megabytes) throws IOException {
    Path file = ring.directory().resolve("content");
    byte[] block = new byte[MB];
    try (OutputStream out = Files.newOutputStream(file)) {
      for (int i = 0; i < megabytes; i++) {
        random.nextBytes(block);
        out.write(block);
      }
    }
    // Otherwise the system writes the file back during the measurement.
    try (FileChannel channel = FileChannel.open(file)) {
      channel.force(false);
    }
    return file;
  }

  private boolean distribute(int rate) throws IOException, InterruptedException {
    Map<String, List<Round>> results = new TreeMap<>();
    try (BenchRing ring = ring(options.number("receivers") + 1, rate)) {

      for (int round = 0; round < options.number("rounds"); round++) {
        Path file = randomFile(ring, options.number("mb"));
        placeOn(ring.node(), file);
        add(results, "kringle", withKringle(ring.node().blobs(), file));
        // Super seeding saves the source's bandwidth, and without a limit it only adds delays.
        for (String mode : rate == 0 ? List.of("default") : List.of("default", "super-seeding")) {
          withLibtorrent(file, rate, mode)
              .ifPresent(result -> add(results, "libtorrent-" + mode, result));
        }
      }
    }
    List<Round> kringle = Objects.requireNonNull(results.remove("kringle"));
    results.forEach((system, rounds) -> line(system, rounds, rate).printWithLoad());
    return line("kringle", kringle, rate).printVerdict(timeRatio(kringle, rate) <= MAX_TIME_RATIO);
  }

  private static void add(Map<String, List<Round>> results, String system, Round round) {
    System.out.printf(
        Locale.ROOT, "%s: %.2f s, %.2f s of CPU%n", system, round.seconds(), round.cpuSeconds());
    results.computeIfAbsent(system, _ -> new ArrayList<>()).add(round);
  }

  /**
   * Changes the last piece of a file until the node owns the blob's id. The only durable copy is
   * then the source's own, so the swarm starts from one node.
   */
  private void placeOn(Kringle node, Path file) throws IOException {
    long length = Files.size(file);
    ByteBuffer hashes = ByteBuffer.allocate(Manifest.piecesFor(length) * Manifest.HASH_BYTES);
    byte[] piece = {};
    try (InputStream in = Files.newInputStream(file)) {
      while (hashes.hasRemaining()) {
        piece = in.readNBytes(Manifest.pieceSizeFor(length));
        hashes.put(Sha256.newDigest().digest(piece));
      }
    }
    while (!Manifest.of(length, hashes.array()).id().hex().regionMatches(0, node.id(), 0, 2)) {
      random.nextBytes(piece);
      hashes.put(hashes.limit() - Manifest.HASH_BYTES, Sha256.newDigest().digest(piece));
    }
    try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
      out.seek(length - piece.length);
      out.write(piece);
    }
  }

  private static Round withKringle(KringleBlobs blobs, Path file) {
    String id = blobs.put(file, BlobOptions.DEFAULT.copies(1)).await().id();
    if (blobs.stat(id).await().nodes().size() != 1) {
      throw new IllegalStateException("the blob must start on one node");
    }
    long cpu = ProcessorTime.nanos();
    long begin = System.nanoTime();
    List<BlobDelivery> deliveries = blobs.distribute(id).await();
    Round round = new Round((System.nanoTime() - begin) / 1e9, (ProcessorTime.nanos() - cpu) / 1e9);
    if (deliveries.stream().anyMatch(delivery -> delivery.failure().isPresent())) {
      throw new IllegalStateException("a delivery failed: " + deliveries);
    }
    blobs.delete(id).await();
    return round;
  }

  /** Returns empty if libtorrent is not installed or fails; its reason is on standard error. */
  private Optional<Round> withLibtorrent(Path file, int rate, String mode)
      throws IOException, InterruptedException {
    if (!Files.isExecutable(Path.of(options.text("python")))) {
      return Optional.empty();
    }
    Process python =
        new ProcessBuilder(
                options.text("python"),
                "-",
                file.toString(),
                mode,
                Integer.toString(Manifest.pieceSizeFor(Files.size(file))),
                options.text("receivers"),
                Integer.toString(rate * MB))
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    try (InputStream script = BlobBenchmark.class.getResourceAsStream("libtorrent_swarm.py");
        OutputStream input = python.getOutputStream()) {
      script.transferTo(input);
    }
    String[] times =
        new String(python.getInputStream().readAllBytes(), StandardCharsets.UTF_8).split(" ", -1);
    return python.waitFor() == 0
        ? Optional.of(new Round(Double.parseDouble(times[0]), Double.parseDouble(times[1])))
        : Optional.empty();
  }

  private double timeRatio(List<Round> rounds, int rate) {
    return Rounds.median(rounds, Round::seconds) * rate / options.number("mb");
  }

  private ResultLine line(String system, List<Round> rounds, int rate) {
    double received = (double) options.number("mb") * options.number("receivers");
    double seconds = Rounds.median(rounds, Round::seconds);
    ResultLine line =
        new ResultLine()
            .add("system=%s rounds=%d", system, rounds.size())
            .add("seconds=%.2f mb-per-second=%.0f", seconds, received / seconds)
            .add("mb-per-core-second=%.0f", received / Rounds.median(rounds, Round::cpuSeconds));
    return rate == 0 ? line : line.add("limit=%d time-ratio=%.2f", rate, timeRatio(rounds, rate));
  }

  /** Compares the put of a tiny blob in an empty ring with one among many blobs. */
  private boolean many() throws IOException, InterruptedException {
    try (BenchRing ring = ring(BenchRing.COPIES, 0)) {

      KringleBlobs blobs = ring.node().blobs();
      // The first rounds warm up the JIT compiler.
      IntStream.range(0, 4).forEach(round -> medianPutMillis(blobs));
      double empty = medianPutMillis(blobs);
      long begin = System.nanoTime();
      Deque<KringleFuture<BlobInfo>> running = new ArrayDeque<>();
      for (int count = options.number("blobs"); count > 0; count--) {
        running.add(putTiny(blobs));
        if (running.size() == CONCURRENT_PUTS) {
          running.remove().await();
        }
      }
      running.forEach(KringleFuture::await);
      double fillSeconds = (System.nanoTime() - begin) / 1e9;
      double full = medianPutMillis(blobs);
      return new ResultLine()
          .add("blobs=%d fill-seconds=%.0f", options.number("blobs"), fillSeconds)
          .add("empty-put-ms=%.1f full-put-ms=%.1f put-ratio=%.2f", empty, full, full / empty)
          .printVerdict(full / empty <= MAX_PUT_RATIO);
    }
  }

  private KringleFuture<BlobInfo> putTiny(KringleBlobs blobs) {
    byte[] content = new byte[16];
    random.nextBytes(content);
    return blobs.put(new ByteArrayInputStream(content), BlobOptions.DEFAULT);
  }

  /** Deletes each blob after its put, so that the number of blobs stays the same. */
  private double medianPutMillis(KringleBlobs blobs) {
    List<Double> millis = new ArrayList<>();
    for (int sample = options.number("samples"); sample > 0; sample--) {
      long begin = System.nanoTime();
      String id = putTiny(blobs).await().id();
      millis.add((System.nanoTime() - begin) / 1e6);
      blobs.delete(id).await();
    }
    return Rounds.median(millis, each -> each);
  }

  private boolean large(int rate) throws IOException, InterruptedException {
    try (BenchRing ring = ring(BenchRing.COPIES, rate)) {

      Path file = randomFile(ring, options.number("large-mb"));
      int perSecond = options.number("puts-per-second");
      IntFunction<CompletionStage<?>> put =
          number -> ring.node().store().put("key-" + random.nextInt(KEYS), Load.payload());
      Duration length = options.seconds("quiet-seconds");
      // The first round warms up the JIT compiler.
      Load.openLoop(perSecond, put, length.multipliedBy(2));
      Measured quiet = Load.openLoop(perSecond, put, length);
      CompletableFuture<BlobInfo> stored = new CompletableFuture<>();
      Measured busy =
          Load.openLoop(
              perSecond, put, () -> stored.complete(ring.node().blobs().put(file).await()));
      BlobInfo blob = stored.join();
      System.out.println("quiet: " + quiet + "\nduring the transfer: " + busy);
      Path copy = ring.directory().resolve("copy");
      ring.node().blobs().get(blob.id(), copy).await();
      boolean equal = Files.mismatch(file, copy) < 0;
      double ratio = busy.micros(99) / quiet.micros(99);
      return new ResultLine()
          .add("large-mb=%d seconds=%.1f equal=%b", blob.length() / MB, busy.nanos() / 1e9, equal)
          .add("quiet-p99-ms=%.2f busy-p99-ms=%.2f", quiet.micros(99) / 1e3, busy.micros(99) / 1e3)
          .add("p99-ratio=%.2f failed-puts=%d", ratio, busy.failures())
          .printVerdict(equal && quiet.failures() + busy.failures() == 0 && ratio <= MAX_P99_RATIO);
    }
  }
}
