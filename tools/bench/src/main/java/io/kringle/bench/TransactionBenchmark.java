package io.kringle.bench;

import io.kringle.KringleStore;
import io.kringle.StoreEntry;
import io.kringle.Update;
import io.kringle.bench.measure.Bank;
import io.kringle.bench.measure.Load;
import io.kringle.bench.measure.Measured;
import io.kringle.bench.measure.ResultLine;
import io.kringle.bench.measure.RoundPair;
import io.kringle.bench.measure.Rounds;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Measures transactions on a ring of three nodes, and exits with code 1 if a target is missed.
 *
 * <p>The part {@code os} compares transfers with puts, and a transaction on one key with an update,
 * and then lets many callers compete for few accounts. Its gets and puts are those of {@link
 * StoreBenchmark}'s part {@code cached}, so either benchmark of another build can provide {@code
 * --baseline GETS,PUTS}. The part {@code fsync} compares transfers with those of etcd.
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

  private record Round(Measured get, RoundPair transferAndPut, RoundPair oneKeyAndUpdate) {}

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
      return store.transact(tx -> {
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
    return options.runParts(
        "parts", Map.of("os", benchmark::measureOs, "fsync", () -> benchmark.measureFsync(etcd)));
  }

  private boolean measureOs() throws IOException, InterruptedException {
    try (BenchRing ring = BenchRing.ofThree(NodeRole.PLAIN, "os")) {
      RandomRecords.preload(ring.node());
      Bank bank = new RingBank(ring.node().store());
      bank.open(accounts);
      List<Round> rounds = options.afterWarmUp("warm-up", () -> round(ring, bank));
      bank.checkTotal(accounts);
      boolean holds = print(rounds);
      return contend(bank) && holds;
    }
  }

  private Round round(BenchRing ring, Bank bank) throws InterruptedException {
    KringleStore store = ring.node().store();
    Measured get = options.drive(ring.node(), () -> store.get(RandomRecords.randomKey()));
    Measured put = options.drive(ring.node(), () -> RandomRecords.put(ring.node()));
    Measured transfer = options.drive(ring.node(), () -> bank.transferAtRandom(accounts));
    Measured update =
        options.drive(
            ring.node(),
            () -> store.update(RandomRecords.randomKey(), TransactionBenchmark::change));
    Measured oneKey =
        options.drive(
            ring.node(),
            () -> {
              String key = RandomRecords.randomKey();
              return store.transact(tx -> tx.update(key, TransactionBenchmark::change));
            });
    return new Round(get, new RoundPair(transfer, put), new RoundPair(oneKey, update));
  }

  private static Update<byte[]> change(Optional<byte[]> old) {
    return Update.set(RandomRecords.value(old.orElseThrow().length));
  }

  private boolean print(List<Round> rounds) {
    List<Integer> baseline = options.numbers("baseline");
    List<RoundPair> transfers = rounds.stream().map(Round::transferAndPut).toList();
    Measured get = median(rounds.stream().map(Round::get));
    Measured put = median(transfers.stream().map(RoundPair::reference));
    boolean holds = new ResultLine().add("what=get").printAgainstBaseline(get, baseline.get(0));
    holds &= new ResultLine().add("what=put").printAgainstBaseline(put, baseline.get(1));
    holds &= RoundPair.compare("transfer", "put", transfers, PUT_TARGET);
    List<RoundPair> oneKey = rounds.stream().map(Round::oneKeyAndUpdate).toList();
    return RoundPair.compare("one-key", "update", oneKey, UPDATE_TARGET) && holds;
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
    try (BenchRing ring = BenchRing.ofThree(NodeRole.PLAIN, "fsync");
        Bank.Rival etcd = starter.get().start()) {

      Bank bank = new RingBank(ring.node().store());
      bank.open(accounts);
      etcd.open(accounts);
      List<RoundPair> rounds =
          options.afterWarmUp(
              "warm-up",
              () ->
                  new RoundPair(
                      options.drive(ring.node(), () -> bank.transferAtRandom(accounts)),
                      options
                          .driveOnThreads(() -> etcd.transferAtRandom(accounts))
                          .requireSuccess()));
      bank.checkTotal(accounts);
      etcd.checkTotal(accounts);
      new ResultLine()
          .add("what=etcd-transfer version=%s", etcd.version())
          .add(median(rounds.stream().map(RoundPair::reference)))
          .printWithLoad();
      return RoundPair.compare("fsync-transfer", "etcd", rounds, ETCD_TARGET);
    }
  }

  private static Measured median(Stream<Measured> rounds) {
    return Rounds.sortForMedian(new ArrayList<>(rounds.toList()), Measured::rate);
  }
}
