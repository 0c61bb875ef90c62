package io.kringle.replication.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.WriteCondition;
import io.kringle.common.Bytes;
import io.kringle.common.Result;
import io.kringle.replication.WatchTarget;
import io.kringle.replication.Write;
import io.kringle.replication.WriteOutcome;
import io.kringle.replication.arcs.RaftGroup;
import io.kringle.replication.messages.stored.Entry;
import io.kringle.replication.watches.WatchObserver;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The leader decides each write against its own proposals, and the log carries the results. */
final class WritePathTest {
  private final Cluster cluster = new Cluster(3);

  @BeforeEach
  void grow() {
    cluster.grow(3);
    assertThat(cluster.settles(Duration.ofMinutes(2))).isTrue();
  }

  private static <T> T value(Result<T> result) {
    assertThat(result).isInstanceOf(Result.Ok.class);
    return ((Result.Ok<T>) result).value();
  }

  private static Write put(String key, String value) {
    return new Write(key, WriteCondition.NONE, Optional.of(Bytes.utf8(value)));
  }

  private RaftGroup group(String key) {
    return cluster.leaders().stream()
        .filter(group -> group.replica.range().contains(Id.ofKey(key)))
        .findFirst()
        .orElseThrow();
  }

  private Cluster.Node leader(String key) {
    return cluster.node(group(key).replica.node.self());
  }

  /** Returns keys that lie in the arc of a key, or outside it. */
  private List<String> keys(String key, boolean isNear, int count) {
    Arc arc = group(key).replica.range();
    return IntStream.iterate(0, i -> i + 1)
        .mapToObj(i -> "key " + i)
        .filter(each -> arc.contains(Id.ofKey(each)) == isNear)
        .limit(count)
        .toList();
  }

  @Test
  void writesOfOneTurnShareAnEntryAndSeeEachOther() {
    Cluster.Node leader = leader("k");
    long before = group("k").replica.log.last();

    List<Cluster.Answer<WriteOutcome>> answers =
        IntStream.range(0, 40)
            .mapToObj(i -> leader.write(Write.increment("k", 1, Optional.empty()), Cluster.TIMEOUT))
            .toList();
    cluster.run(Duration.ofMillis(200));

    assertThat(
            answers.stream()
                .map(answer -> ((WriteOutcome.Incremented) value(answer.get())).value()))
        .containsExactlyElementsOf(LongStream.rangeClosed(1, 40).boxed().toList());
    assertThat(group("k").replica.log.last()).isEqualTo(before + 1);
    assertThat(((Entry.Rows) group("k").replica.log.entry(before + 1)).rows()).hasSize(1);
  }

  @Test
  void aConflictWithAnUncommittedWriteIsNotReported() {
    Cluster.Node leader = leader("k");
    cluster.partition(List.of(leader));

    leader.write(put("k", "lost"), Duration.ofSeconds(1));
    Cluster.Answer<WriteOutcome> second =
        leader.write(
            put("k", "too").with(WriteCondition.ABSENT, Optional.empty()), Duration.ofSeconds(1));
    cluster.run(Duration.ofSeconds(2));

    assertThat(second.get().isOk()).isFalse();
  }

  @Test
  void aLaterTermDoesNotSeeTheProposalsOfAnEarlierOne() {
    Cluster.Node leader = leader("k");
    cluster.partition(List.of(leader));
    leader.write(put("k", "lost"), Duration.ofSeconds(1));
    cluster.run(Duration.ofSeconds(8));
    value(
        cluster.live().stream()
            .filter(each -> !each.equals(leader))
            .findFirst()
            .orElseThrow()
            .put(keys("k", true, 1).get(0), "other"));
    cluster.heal();
    assertThat(cluster.settles(Duration.ofMinutes(2))).isTrue();

    assertThat(leader("k")).isEqualTo(leader);
    assertThat(value(leader.put("k", WriteCondition.ABSENT, "new")))
        .isEqualTo(new WriteOutcome.Written(1, true));
  }

  @Test
  void aBatchThatMissesTheCacheStillTakesOneEntry() {
    List<Write> writes = keys("k", true, 50).stream().map(key -> put(key, "v")).toList();
    Cluster.Node leader = leader("k");
    writes.forEach(write -> value(leader.put(write.key(), "old")));
    leader.disk.evictAll();
    long before = group("k").replica.log.last();

    List<Result<WriteOutcome>> results =
        value(
            leader.call(
                done -> leader.replication.records().writeAll(writes, Cluster.TIMEOUT, done)));

    assertThat(results).containsOnly(Result.ok(new WriteOutcome.Written(2, false)));
    assertThat(group("k").replica.log.last()).isEqualTo(before + 1);
  }

  @Test
  void largeWritesOfOneTurnAreSpreadOverEntriesThatFitAFrame() {
    Cluster.Node leader = leader("k");
    long before = group("k").replica.log.last();

    List<Cluster.Answer<WriteOutcome>> answers =
        keys("k", true, 6).stream()
            .map(key -> leader.write(put(key, "v".repeat(400_000)), Cluster.TIMEOUT))
            .toList();
    cluster.run(Duration.ofSeconds(1));

    assertThat(answers).allMatch(answer -> answer.get().isOk());
    assertThat(group("k").replica.log.last()).isEqualTo(before + 3);
  }

  @Test
  void aWatchGetsAllKeysOfEntriesThatExceedOneReply() {
    WatchObserver watch = new WatchObserver(cluster.node(0), WatchTarget.prefix("key "));
    cluster.run(Duration.ofSeconds(1));
    List<String> keys = keys("k", true, 20);

    keys.forEach(key -> leader("k").write(put(key, "v".repeat(100_000)), Cluster.TIMEOUT));
    cluster.run(Duration.ofSeconds(5));

    assertThat(watch.last.keySet()).containsExactlyInAnyOrderElementsOf(keys);
  }
}
