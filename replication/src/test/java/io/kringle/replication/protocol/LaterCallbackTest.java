package io.kringle.replication.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.kringle.Retention;
import io.kringle.WriteCondition;
import io.kringle.common.Bytes;
import io.kringle.common.Result;
import io.kringle.replication.KeyScan;
import io.kringle.replication.LedgerName;
import io.kringle.replication.Ledgers;
import io.kringle.replication.Records;
import io.kringle.replication.ReplicationConfig;
import io.kringle.replication.Write;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * No caller is called back before its call has returned, although a node that leads, and has a
 * lease, knows many an answer at once. A caller may change its state after the call.
 */
class LaterCallbackTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final LedgerName LEDGER = LedgerName.of("ledger");
  private static final Bytes TOO_LARGE = Bytes.of(new byte[ReplicationConfig.MAX_RECORD_BYTES + 1]);

  private interface Operation {
    void make(Consumer<Result<?>> done);
  }

  private static Write write(String key, Bytes value) {
    return new Write(
        key, new WriteCondition.Always(), Optional.of(value), Optional.empty(), Optional.empty());
  }

  private static Map<String, Operation> calls(Records records, Ledgers ledgers) {
    Bytes small = Bytes.utf8("small");
    Map<String, Operation> calls = new LinkedHashMap<>();
    calls.put("read", done -> records.read("a", TIMEOUT, done::accept));
    calls.put("read nothing", done -> records.read("", TIMEOUT, done::accept));
    calls.put("readStale", done -> records.readStale("a", TIMEOUT, done::accept));
    calls.put("write", done -> records.write(write("a", small), TIMEOUT, done::accept));
    calls.put("write much", done -> records.write(write("a", TOO_LARGE), TIMEOUT, done::accept));
    calls.put("readAll", done -> records.readAll(List.of("a", "b"), TIMEOUT, done::accept));
    calls.put("readAll of none", done -> records.readAll(List.of(), TIMEOUT, done::accept));
    calls.put(
        "writeAll", done -> records.writeAll(List.of(write("a", small)), TIMEOUT, done::accept));
    calls.put("scan", done -> records.scan(new KeyScan("", "", 1, false), TIMEOUT, done::accept));
    calls.put("count", done -> records.count("", "", TIMEOUT, done::accept));
    calls.put("locate", done -> records.locate("a", TIMEOUT, done::accept));
    calls.put("append", done -> ledgers.append(LEDGER, small, TIMEOUT, done::accept));
    calls.put("append much", done -> ledgers.append(LEDGER, TOO_LARGE, TIMEOUT, done::accept));
    calls.put("page", done -> ledgers.read(LEDGER, 0, TIMEOUT, done::accept));
    calls.put("retain", done -> ledgers.retain(LEDGER, Retention.DEFAULT, TIMEOUT, done::accept));
    return calls;
  }

  @Test
  void callbacksRunOnlyAfterCallHasReturned() {
    Cluster cluster = new Cluster(1);
    cluster.grow(1);
    Cluster.Node node = cluster.node(0);
    node.put("a", "one");
    List<String> tooEarly = new ArrayList<>();
    calls(node.replication.records(), node.replication.ledgers())
        .forEach((name, call) -> {
          // Its answer leaves a lease, with which the next one needs no other member.
          assertThat(node.get("a").isOk()).isTrue();
          AtomicBoolean hasReturned = new AtomicBoolean();
          Result<Boolean> cameLater =
              node.call(done -> {
                call.make(result -> done.accept(Result.ok(hasReturned.get())));
                hasReturned.set(true);
              });
          if (!cameLater.equals(Result.ok(true))) {
            tooEarly.add(name);
          }
        });
    assertThat(tooEarly).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"read", "readStale", "readAll", "scan", "page"})
  void largeResultsDoNotPileUpBeforeTheirCallbacks(String name) {
    Cluster cluster = new Cluster(1);
    cluster.grow(1);
    Cluster.Node node = cluster.node(0);
    String large = "x".repeat(800_000);
    Ledgers ledgers = node.replication.ledgers();
    node.put("a", large);
    node.<Ledgers.Appended>call(done -> ledgers.append(LEDGER, Bytes.utf8(large), TIMEOUT, done));
    node.get("a");
    Operation call = calls(node.replication.records(), ledgers).get(name);
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    List<Boolean> successes = new ArrayList<>();

    Result<Long> allocated =
        node.call(done -> {
          long before = threads.getCurrentThreadAllocatedBytes();
          for (int i = 0; i < 200; i++) {
            call.make(result -> {
              if (successes.isEmpty()) {
                done.accept(Result.ok(threads.getCurrentThreadAllocatedBytes() - before));
              }
              successes.add(result.isOk());
            });
          }
        });
    cluster.run(Duration.ofMillis(1));

    assertThat(allocated.<Long>fold(bytes -> bytes, failure -> Long.MAX_VALUE))
        .isLessThan(64 << 20);
    assertThat(successes).hasSize(200).containsOnly(true);
  }
}
