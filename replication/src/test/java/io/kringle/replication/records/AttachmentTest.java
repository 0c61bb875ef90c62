package io.kringle.replication.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.WriteCondition;
import io.kringle.common.Bytes;
import io.kringle.replication.Edit;
import io.kringle.replication.Records;
import io.kringle.replication.ReplicationConfig;
import io.kringle.replication.Write;
import io.kringle.replication.WriteOutcome;
import io.kringle.replication.protocol.Cluster;
import io.kringle.replication.protocol.Outcomes;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The attachments of records, and their alarms. */
final class AttachmentTest {
  private static final Bytes DATA = Bytes.utf8("data");
  private static final Duration LIMIT = Duration.ofSeconds(60);

  private Cluster cluster;

  /** The time of the first alarm of each key. */
  private final Map<String, Long> alarms = new HashMap<>();

  private void start(int nodes, ReplicationConfig config) {
    cluster = new Cluster(1, config);
    cluster.assembled =
        replication ->
            replication
                .records()
                .onAlarm((key, done) -> {
                  alarms.putIfAbsent(key, cluster.simulation.now());
                  Write clear = attach(key, Bytes.EMPTY, Optional.empty());
                  replication.records().write(clear, Cluster.TIMEOUT, outcome -> done.run());
                });
    cluster.grow(nodes);
    assertThat(cluster.settles(LIMIT)).isTrue();
  }

  private static Write attach(String key, Bytes data, Optional<Duration> alarm) {
    return Write.of(key, new Edit.Attach(data, alarm));
  }

  private static Write put(String key, String value, Optional<Duration> timeToLive) {
    return new Write(key, WriteCondition.NONE, Optional.of(Bytes.utf8(value)), timeToLive);
  }

  private Records records() {
    return cluster.node(0).replication.records();
  }

  private void write(List<Write> writes) {
    List<Cluster.Answer<WriteOutcome>> answers =
        writes.stream().map(write -> cluster.node(0).write(write, Cluster.TIMEOUT)).toList();
    answers.forEach(answer -> cluster.run(answer::isReachable, LIMIT));
    assertThat(answers).allMatch(answer -> answer.get().isOk());
  }

  private List<String> setAlarms(int from, int to, String prefix, Duration delay) {
    List<String> keys = IntStream.range(from, to).mapToObj(i -> prefix + i).toList();
    write(keys.stream().map(key -> attach(key, DATA, Optional.of(delay))).toList());
    return keys;
  }

  private void assertStored(Optional<String> value, Bytes data) {
    Records.Attached stored =
        Outcomes.valueOf(
            cluster
                .node(0)
                .<Records.Attached>call(done ->
                    records().readAttached("k", Records.Parts.VALUE, Cluster.TIMEOUT, done)));
    assertThat(stored.record().value().map(Bytes::toUtf8)).isEqualTo(value);
    assertThat(stored.data()).isEqualTo(data);
  }

  @Test
  void writesExpiryAndTransactionsKeepTheAttachment() {
    start(1, ReplicationConfig.DEFAULT);
    write(List.of(attach("k", DATA, Optional.empty())));

    write(List.of(put("k", "plain", Optional.of(Duration.ofSeconds(1)))));
    assertStored(Optional.of("plain"), DATA);

    cluster.run(Duration.ofSeconds(2));
    assertStored(Optional.empty(), DATA);

    List<Write> both = List.of(put("k", "a", Optional.empty()), put("l", "b", Optional.empty()));
    cluster
        .node(0)
        .<Optional<List<WriteOutcome.Written>>>call(
            done -> records().transactions().commit(List.of(), both, 0, Cluster.TIMEOUT, done));
    assertStored(Optional.of("a"), DATA);

    cluster.node(0).delete("k");
    assertStored(Optional.empty(), DATA);

    write(List.of(attach("k", Bytes.EMPTY, Optional.empty())));
    assertStored(Optional.empty(), Bytes.EMPTY);
  }

  @Test
  void onlyAnAlarmKeepsARecordWithoutAValueFromBeingCollected() {
    Duration age = Duration.ofSeconds(20);
    start(1, ReplicationConfig.DEFAULT.withTombstoneAge(age));
    write(List.of(attach("k", DATA, Optional.of(Duration.ofHours(1)))));
    cluster.run(age.multipliedBy(3));
    assertStored(Optional.empty(), DATA);

    write(List.of(attach("k", DATA, Optional.empty())));
    cluster.run(age.multipliedBy(3));
    assertStored(Optional.empty(), Bytes.EMPTY);
  }

  @Test
  void alarmsSurviveASplitAMergeAndALeaderChange() {
    start(3, ReplicationConfig.DEFAULT);
    assertAlarmsFireAfter("split", () -> cluster.add());
    assertThat(cluster.leaders()).hasSize(4);
    assertAlarmsFireAfter("merge", () -> cluster.node(3).leave());
    assertThat(cluster.leaders()).hasSize(3);
    assertAlarmsFireAfter("election", () -> cluster.node(1).kill());
  }

  private void assertAlarmsFireAfter(String name, Runnable change) {
    alarms.clear();
    long due = cluster.simulation.now() + LIMIT.toNanos();
    List<String> keys = setAlarms(0, 40, name, LIMIT);

    change.run();
    cluster.run(LIMIT.plusSeconds(10));

    assertThat(alarms).as("after the %s", name).containsOnlyKeys(keys);
    // A merge may change the clock, so its alarms may be early.
    if (!name.equals("merge")) {
      assertThat(alarms.values()).allMatch(time -> time >= due - Duration.ofMillis(10).toNanos());
    }
  }

  /** With keys this long, the leader holds fewer than 4 000 alarms. */
  @Test
  @Tag("integration")
  void moreAlarmsThanALeaderHoldsAllFire() {
    start(1, ReplicationConfig.DEFAULT);
    int count = 4_500;
    for (int from = 0; from < count; from += 500) {
      setAlarms(from, from + 500, "k".repeat(1_000), Duration.ofSeconds(10));
    }

    cluster.run(() -> alarms.size() == count, LIMIT);

    assertThat(alarms.size()).isEqualTo(count);
  }
}
