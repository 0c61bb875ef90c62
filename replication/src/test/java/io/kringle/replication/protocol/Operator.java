package io.kringle.replication.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.WriteCondition;
import io.kringle.common.Bytes;
import io.kringle.common.Result;
import io.kringle.replication.Backups;
import io.kringle.replication.LedgerName;
import io.kringle.replication.Ledgers;
import io.kringle.replication.ReplicationConfig;
import io.kringle.replication.Versioned;
import io.kringle.replication.Write;
import io.kringle.replication.WriteOutcome;
import io.kringle.replication.backup.BackupMessage.Content;
import io.kringle.replication.backup.BackupMessage.Row;
import io.kringle.replication.backup.BackupRows;
import io.kringle.ring.Arc;
import io.kringle.ring.Codec;
import io.kringle.ring.Id;
import io.kringle.spi.BackupService.Page;
import io.kringle.spi.RestorePlan;
import io.kringle.testkit.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Takes and restores backups through one node of a cluster, as the command line does. */
public record Operator(Cluster cluster) {
  public static final RestorePlan PLAN = RestorePlan.skipping(16, 1, 0, 0);

  public static Operator ofRing(int nodes) {
    return ofRing(nodes, ReplicationConfig.DEFAULT);
  }

  public static Operator ofRing(int nodes, ReplicationConfig config) {
    return grown(new Cluster(nodes, config), nodes);
  }

  /** Returns a ring of one node whose operation ids differ from those of {@link #ofRing}. */
  public static Operator ofUnrelatedNode() {
    return grown(new Cluster(100), 1);
  }

  private static Operator grown(Cluster cluster, int nodes) {
    Operator operator = new Operator(cluster);
    operator.cluster.grow(nodes);
    operator.settle();
    return operator;
  }

  public void settle() {
    assertThat(cluster.settles(Duration.ofMinutes(2))).as(cluster::describe).isTrue();
  }

  public Cluster.Node node() {
    return cluster.live().get(0);
  }

  public Backups backups() {
    return node().replication.backups();
  }

  public Result<Page> read(Optional<String> cursor, Arc... skipped) {
    return node().call(done -> backups().read(cursor, false, List.of(skipped), done));
  }

  public List<Page> backup(Arc... skipped) {
    return follow(cursor -> read(cursor, skipped));
  }

  public static List<Page> follow(Function<Optional<String>, Result<Page>> reader) {
    List<Page> pages = new ArrayList<>();
    Optional<String> cursor = Optional.empty();
    do {
      Page page = Outcomes.valueOf(reader.apply(cursor));
      pages.add(page);
      assertThat(pages.size()).isLessThan(50);
      cursor = page.next();
    } while (cursor.isPresent());
    return pages;
  }

  public static List<Row> rows(List<Page> pages) {
    Codec codec = Cluster.codec();
    return pages.stream()
        .filter(page -> !page.missing())
        .flatMap(page ->
            Outcomes.valueOf(BackupRows.decode(codec, Bytes.of(page.content()))).rows().stream())
        .toList();
  }

  public static List<String> keys(List<Page> pages) {
    return rows(pages).stream().map(Row::key).toList();
  }

  public static Arc range(Page page) {
    return new Arc(Id.ofHex(page.from()), Id.ofHex(page.to()));
  }

  public Result<Boolean> begin(RestorePlan plan) {
    return node().call(done -> backups().begin(plan, done));
  }

  public Result<Boolean> finish(RestorePlan plan) {
    return node().call(done -> backups().finish(plan, done));
  }

  public Result<Integer> write(Optional<String> prefix, byte[] content) {
    return node().call(done -> backups().write(PLAN, prefix, Bytes.of(content), done));
  }

  public Result<Integer> write(List<Row> rows) {
    Content content = new Content(0, Simulation.BEGIN.toEpochMilli(), 0, 0, rows);
    return write(Optional.empty(), Cluster.codec().encode(content));
  }

  /** Writes all pages, and returns the number of records. */
  public int writeAll(Optional<String> prefix, List<Page> pages) {
    return pages.stream()
        .filter(page -> !page.missing())
        .mapToInt(page -> Outcomes.valueOf(write(prefix, page.content())))
        .sum();
  }

  public int restore(List<Page> pages) {
    assertThat(begin(PLAN)).isEqualTo(Result.ok(true));
    int records = writeAll(Optional.empty(), pages);
    Outcomes.valueOf(finish(PLAN));
    return records;
  }

  /** Stores records whose values are their keys, and returns the keys. */
  public List<String> fill(int count) {
    List<String> keys = IntStream.range(0, count).mapToObj(i -> "key " + i).toList();
    keys.forEach(key -> Outcomes.valueOf(node().put(key, key)));
    return keys;
  }

  public Result<WriteOutcome> apply(Write write) {
    return node().call(done -> node().replication.records().write(write, Cluster.TIMEOUT, done));
  }

  public void putExpiring(String key, Duration timeToLive) {
    Optional<Bytes> value = Optional.of(Bytes.utf8(key));
    Outcomes.valueOf(apply(new Write(key, WriteCondition.NONE, value, Optional.of(timeToLive))));
  }

  public Versioned get(String key) {
    return Outcomes.valueOf(node().get(key));
  }

  public long append(LedgerName ledger, String payload) {
    Ledgers ledgers = node().replication.ledgers();
    Result<Ledgers.Appended> appended =
        node().call(done -> ledgers.append(ledger, Bytes.utf8(payload), Cluster.TIMEOUT, done));
    return Outcomes.valueOf(appended).sequence();
  }

  public Ledgers.Page read(LedgerName ledger) {
    Ledgers ledgers = node().replication.ledgers();
    return Outcomes.valueOf(
        node().<Ledgers.Page>call(done -> ledgers.read(ledger, 0, Cluster.TIMEOUT, done)));
  }
}
