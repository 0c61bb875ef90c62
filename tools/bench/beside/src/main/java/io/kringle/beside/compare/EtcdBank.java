package io.kringle.beside.compare;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.kv.TxnResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.PutOption;
import io.kringle.bench.TransactionBenchmark;
import io.kringle.bench.measure.Bank;
import io.kringle.bench.report.Contender;
import io.kringle.testkit.FreeAddresses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * Runs {@link TransactionBenchmark} on both Kringle and etcd, to compare them. A transfer takes two
 * requests to the leader: one reads both accounts, and one writes both if their revisions are
 * unchanged. That check lets the read do without a quorum, and a failed check returns the accounts
 * for the next attempt.
 */
final class EtcdBank implements Bank.Rival {
  private static final GetOption LOCAL = GetOption.builder().withSerializable(true).build();

  private final Path directory;
  private final EtcdCluster cluster;

  private EtcdBank(Path directory, EtcdCluster cluster) {
    this.directory = directory;
    this.cluster = cluster;
  }

  public static void main(String[] given) throws IOException, InterruptedException {
    System.exit(TransactionBenchmark.run(given, Optional.of(EtcdBank::start)) ? 0 : 1);
  }

  private static EtcdBank start() throws IOException {
    Path directory = Files.createTempDirectory("etcd");
    Deployment deployment =
        new Deployment(Contender.ETCD, directory, FreeAddresses.of(2 * Cluster.MEMBERS));
    try {
      return new EtcdBank(directory, new EtcdCluster(deployment, Optional.empty()));
    } catch (Exception | LinkageError failure) {
      deployment.printLogs();
      stop(directory);
      throw new IOException("etcd did not start", failure);
    }
  }

  @Override
  public String version() {
    return cluster.version().replace("etcd ", "");
  }

  @Override
  public CompletionStage<?> put(String key, byte[] value) {
    return cluster.put(key, value);
  }

  @Override
  public CompletionStage<byte[]> get(String key) {
    return cluster.get(key);
  }

  @Override
  public CompletionStage<?> transfer(String from, String to) {
    return cluster
        .txn()
        .Then(Op.get(EtcdCluster.bytes(from), LOCAL), Op.get(EtcdCluster.bytes(to), LOCAL))
        .commit()
        .thenCompose(this::transfer);
  }

  private CompletionStage<TxnResponse> transfer(TxnResponse read) {
    KeyValue from = read.getGetResponses().get(0).getKvs().get(0);
    KeyValue to = read.getGetResponses().get(1).getKvs().get(0);
    return cluster
        .txn()
        .If(isUnchanged(from), isUnchanged(to))
        .Then(add(from, -1), add(to, 1))
        .Else(Op.get(from.getKey(), LOCAL), Op.get(to.getKey(), LOCAL))
        .commit()
        .thenCompose(result ->
            result.isSucceeded() ? CompletableFuture.completedFuture(result) : transfer(result));
  }

  private static Cmp isUnchanged(KeyValue read) {
    return new Cmp(read.getKey(), Cmp.Op.EQUAL, CmpTarget.modRevision(read.getModRevision()));
  }

  private static Op add(KeyValue account, long amount) {
    ByteSequence balance = ByteSequence.from(Bank.plus(account.getValue().getBytes(), amount));
    return Op.put(account.getKey(), balance, PutOption.DEFAULT);
  }

  @Override
  public void close() throws IOException {
    stop(directory);
  }

  /** The other children are nodes of the ring, which are stopped by their owner. */
  private static void stop(Path directory) throws IOException {
    for (ProcessHandle child : ProcessHandle.current().children().toList()) {
      if (child.info().commandLine().orElse("").contains(" --initial-cluster ")) {
        child.destroyForcibly();
        child.onExit().join();
      }
    }
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }
}
