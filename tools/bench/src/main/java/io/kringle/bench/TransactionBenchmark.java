package io.kringle.bench;

import io.kringle.KringleStore;
import io.kringle.StoreEntry;
import io.kringle.Update;
import io.kringle.bench.measure.Bank;
import io.kringle.bench.measure.Load;
import io.kringle.bench.measure.Measured;
import io.kringle.bench.measure.ResultLine;
import io.kringle.bench.measure.Rounds;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Measures transactions on a ring of three nodes, and exits with code 1 if a target is missed.
 *
 * <p>The part {@code os} compares transfers with puts, and a transaction on one key with an update,
 * and then lets many callers compete for few accounts. Its gets and puts are those of {@link
 * DiskBenchmark}, so either benchmark of another build can provide {@code --baseline GETS,PUTS}.
 * The part {@code fsync} compares transfers with those of etcd.
 */
public final class TransactionBenchmark {
  private static final String DEFAULTS =
      "--parts os,fsync --accounts 10000 --in-flight 64 --warm-up 5 --rounds 3 --millis 2000"
          + " --contended-millis 8000 --baseline 0,0";

  private static final int CALLERS = 16;
  private static final int CONTENDED_ACCOUNTS = 10;
  private static final double PUT_TARGET = 0.15;
  private static final double UPDATE_TARGET = 0.95;
  private static final double ETCD_TARGET = 1;

  private final BenchOptions options;
  private final int accounts;

  private TransactionBenchmark(BenchOptions options) {
    this.options = options;
    this.accounts = options.number("accounts");
  }

  /** An operation, and that with which it is compared. */
  private record Pair(Measured subject, Measured reference) {
    double ratio() {
      return subject.rate() / reference.rate();
    }
  }

  private record Round(Measured get, Pair transferAndPut, Pair oneKeyAndUpdate) {}

  private record RingBank(KringleStore store) implements Bank {
    @Override
    public CompletionStage<?> put(String key, byte[] value) {
      return store.put(key, value);
    }

    @Override
    public CompletionStage<byte[]> get(String key) {
      return store.get(key).onLoop().thenApply(entry -> entry.value().orElseThrow());
    }

    @Override
    public CompletionStage<?> transfer(String from, String to) {
      return store.transact(
          tx -> {
            List<StoreEntry> both = tx.getAll(List.of(from, to));
            tx.put(from, Bank.plus(both.get(0).value().orElseThrow(), -1));
            tx.put(to, Bank.plus(both.get(1).value().orElseThrow(), 1));
          });
    }
  }

  public static void main(String[] given) throws IOException, InterruptedException {
    System.exit(run(given, Optional.empty()) ? 0 : 1);
  }

  /**
   * Returns whether the targets were met.
   *
   * @param etcd comes from {@code tools/bench/beside}, which has its client library
   */
  public static boolean run(String[] given, Optional<Bank.Starter> etcd)
      throws IOException, InterruptedException {
    BenchOptions options = BenchOptions.parse(given, DEFAULTS);
    TransactionBenchmark benchmark = new TransactionBenchmark(options);
    boolean holds = true;
    for (String part : options.texts("parts")) {
      holds &=
          switch (part) {
            case "os" -> benchmark.measureOs();
            case "fsync" -> benchmark.measureFsync(etcd);
            default -> throw new IllegalArgumentException("--parts must be os or fsync: " + part);
          };
    }
    return holds;
  }

  private boolean measureOs() throws IOException, InterruptedException {
    try (BenchRing ring = DiskBenchmark.ring("os")) {
      DiskBenchmark.preload(ring);
      Bank bank = new RingBank(ring.node().store());
      bank.open(accounts);
      List<Round> rounds = afterWarmUp(() -> round(ring, bank));
      bank.checkTotal(accounts);
      boolean holds = print(rounds);
      return contend(bank) && holds;
    }
  }

  private Round round(BenchRing ring, Bank bank) throws InterruptedException {
    KringleStore store = ring.node().store();
    Measured get = drive(ring, () -> store.get(DiskBenchmark.randomKey()));
    Measured put = drive(ring, () -> DiskBenchmark.put(ring.node()));
    Measured transfer = drive(ring, () -> bank.transferAtRandom(accounts));
    Measured update =
        drive(ring, () -> store.update(DiskBenchmark.randomKey(), TransactionBenchmark::change));
    Measured oneKey =
        drive(
            ring,
            () -> {
              String key = DiskBenchmark.randomKey();
              return store.transact(tx -> tx.update(key, TransactionBenchmark::change));
            });
    return new Round(get, new Pair(transfer, put), new Pair(oneKey, update));
  }

  private static Update<byte[]> change(Optional<byte[]> old) {
    return Update.set(DiskBenchmark.randomValue(old.orElseThrow().length));
  }

  private boolean print(List<Round> rounds) {
    List<Integer> baseline = options.numbers("baseline");
    List<Pair> transfers = rounds.stream().map(Round::transferAndPut).toList();
    Measured get = median(rounds.stream().map(Round::get));
    Measured put = median(transfers.stream().map(Pair::reference));
    boolean holds = DiskBenchmark.printAgainstBaseline("get", get, baseline.get(0));
    holds &= DiskBenchmark.printAgainstBaseline("put", put, baseline.get(1));
    holds &= compare("transfer", "put", transfers, PUT_TARGET);
    List<Pair> oneKey = rounds.stream().map(Round::oneKeyAndUpdate).toList();
    return compare("one-key", "update", oneKey, UPDATE_TARGET) && holds;
  }

  /** Each caller is a loop of its own, so that one that starves cannot hide behind the others. */
  private boolean contend(Bank bank) throws InterruptedException {
    bank.open(CONTENDED_ACCOUNTS);
    Duration length = options.millis("contended-millis");
    Callable<Measured> caller =
        () ->
            Load.closedLoop(
                1, length, Load.THREADS, () -> bank.transferAtRandom(CONTENDED_ACCOUNTS));
    List<FutureTask<Measured>> loops =
        Stream.generate(() -> new FutureTask<>(caller)).limit(CALLERS).toList();
    loops.forEach(Load.THREADS::execute);
    List<Measured> callers = new ArrayList<>();
    for (FutureTask<Measured> loop : loops) {
      try {
        callers.add(loop.get());
      } catch (ExecutionException stuck) {
        throw new IllegalStateException("a caller made no progress", stuck);
      }
    }
    bank.checkTotal(CONTENDED_ACCOUNTS);
    callers.forEach(each -> each.firstFailure().ifPresent(System.err::println));
    long failures = callers.stream().mapToLong(Measured::failures).sum();
    return new ResultLine()
        .add("what=contended accounts=%d", CONTENDED_ACCOUNTS)
        .add("rate=%.0f", callers.stream().mapToDouble(Measured::rate).sum())
        .add("max-us=%.0f", callers.stream().mapToDouble(it -> it.micros(100)).max().orElseThrow())
        .add(
            "counts=%s",
            callers.stream().map(it -> Long.toString(it.count())).collect(Collectors.joining(",")))
        .add("failures=%d", failures)
        .printVerdict(failures == 0 && callers.stream().allMatch(each -> each.count() > 0));
  }

  /** The two systems take turns, so that they share the state of the machine. */
  private boolean measureFsync(Optional<Bank.Starter> starter)
      throws IOException, InterruptedException {
    if (starter.isEmpty()) {
      System.err.println("the part fsync needs etcd: install it, or set ETCD_SERVER to its path");
      return false;
    }
    try (BenchRing ring = DiskBenchmark.ring("fsync");
        Bank.Rival etcd = starter.get().start()) {
      ring.awaitReplicated();
      Bank bank = new RingBank(ring.node().store());
      bank.open(accounts);
      etcd.open(accounts);
      List<Pair> rounds =
          afterWarmUp(
              () -> new Pair(drive(ring, () -> bank.transferAtRandom(accounts)), drive(etcd)));
      bank.checkTotal(accounts);
      etcd.checkTotal(accounts);
      new ResultLine()
          .add("what=etcd-transfer version=%s", etcd.version())
          .add(median(rounds.stream().map(Pair::reference)))
          .printWithLoad();
      return compare("fsync-transfer", "etcd", rounds, ETCD_TARGET);
    }
  }

  private <T> List<T> afterWarmUp(Rounds.Round<T> round) throws InterruptedException {
    Rounds.run(options.number("warm-up"), round);
    return Rounds.run(options.number("rounds"), round);
  }

  private Measured drive(BenchRing ring, Supplier<CompletionStage<?>> operation)
      throws InterruptedException {
    return ring.drive(options.number("in-flight"), options.millis("millis"), operation);
  }

  private Measured drive(Bank rival) throws InterruptedException {
    return Load.closedLoop(
            options.number("in-flight"),
            options.millis("millis"),
            Load.THREADS,
            () -> rival.transferAtRandom(accounts))
        .requireSuccess();
  }

  private static Measured median(Stream<Measured> rounds) {
    return Rounds.sortForMedian(new ArrayList<>(rounds.toList()), Measured::rate);
  }

  private static boolean compare(String what, String other, List<Pair> rounds, double target) {
    Pair median = Rounds.sortForMedian(new ArrayList<>(rounds), Pair::ratio);
    return new ResultLine()
        .add("what=%s", what)
        .add(median.subject())
        .add("%s=%.0f/s", other, median.reference().rate())
        .add("%s-cpu-us=%.1f", other, median.reference().processorMicros())
        .add("ratio=%.2f target=%.2f", median.ratio(), target)
        .printVerdict(median.ratio() >= target);
  }
}
