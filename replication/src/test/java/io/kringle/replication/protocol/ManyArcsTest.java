package io.kringle.replication.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.kringle.WriteCondition;
import io.kringle.codec.KryoCodec;
import io.kringle.common.Bytes;
import io.kringle.common.Result;
import io.kringle.replication.ReplicationConfig;
import io.kringle.replication.Write;
import io.kringle.replication.WriteOutcome;
import io.kringle.replication.arcs.RaftGroup;
import io.kringle.replication.messages.stored.Entry;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Inbound;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.World;
import io.kringle.testkit.Simulation;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What an operation does grows only as the logarithm of the number of arcs that its node leads. */
@Tag("long")
class ManyArcsTest {
  private static final int FEW = 10;
  private static final int MANY = 10_000;

  /** In either case most of these are in arcs of their own, and share nothing. */
  private static final int AT_A_TIME = 8;

  private static final int TIMES = 40;
  private static final int ROUNDS = 15;

  /**
   * An arc is found in a tree, which is four times as deep for {@link #MANY}, and in no cache. That
   * makes a write 1.4 times as long in a JVM that has just started, and 3.2 times in a warm one.
   */
  private static final double MAX_GROWTH = 5;

  private final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  /** A ring of one node, which leads so many arcs. */
  private final class Alone {
    private final Simulation simulation = new Simulation(1, message -> message);
    private final Peer self = new Peer(Id.ZERO, new Endpoint("10.0.0.1", 1), 1);
    private World world;
    private Replication replication;
    private int answered;

    Alone(int arcs) {
      simulation.start(self, this::assemble);
      replication.bootstrap();
      simulation.run(Duration.ofSeconds(5));
      long first = replication.groups.all().iterator().next().replica.arc;
      for (int i = arcs - 1; i > 0; i--) {
        split(first, Id.fromWords(i * Long.divideUnsigned(-1, arcs), 0, 0));
      }
      assertThat(replication.groups.all()).hasSize(arcs);
    }

    private Inbound assemble(World bare) {
      world = bare;
      KryoCodec codec = Cluster.codec();
      FakeRing ring = new FakeRing(self);
      FakeRouting routing = new FakeRouting(world, codec, ring, key -> self);
      ReplicationConfig config = ReplicationConfig.DEFAULT.withMergeAfter(Duration.ZERO);
      replication =
          new Replication(
              world, codec, ring, routing, config, new Disk().withoutPositions().open(world));
      replication.start();
      return new Inbound() {
        @Override
        public void received(Peer from, Message message) {
          routing.received(from, message);
        }

        @Override
        public void unreachable(Peer other, String reason) {}

        @Override
        public void contactFailed(Endpoint endpoint, String reason) {}
      };
    }

    private void split(long arc, Id border) {
      RaftGroup group = replication.groups.byArc().get(arc);
      int before = replication.groups.all().size();
      Entry split = new Entry.Split(group.replica.term(), border);
      world.after(Duration.ZERO, () -> group.leadership().orElseThrow().change(split));
      simulation.runUntil(() -> replication.groups.all().size() > before, Duration.ofSeconds(10));
    }

    /** The processor time of some writes. */
    private long nanosOfWrites() {
      long before = threads.getCurrentThreadCpuTime();
      for (int time = 0; time < TIMES; time++) {
        answered = 0;
        for (int i = 0; i < AT_A_TIME; i++) {
          write("key " + (time * AT_A_TIME + i));
        }
        simulation.runUntil(() -> answered == AT_A_TIME, Duration.ofSeconds(10));
        assertThat(answered).isEqualTo(AT_A_TIME);
      }
      return threads.getCurrentThreadCpuTime() - before;
    }

    private void write(String key) {
      Write write = new Write(key, WriteCondition.NONE, Optional.of(Bytes.utf8("value")));
      world.after(
          Duration.ZERO,
          () -> replication.records().write(write, Duration.ofSeconds(5), this::answered));
    }

    private void answered(Result<WriteOutcome> result) {
      assertThat(result.isOk()).isTrue();
      answered++;
    }
  }

  /**
   * Does not measure the record of applied positions, which lists all arcs. A real engine stores it
   * up to every 20 ms for each busy arc, but the test disk would do so with every write.
   */
  @Test
  void writeCostDoesNotGrowWithNumberOfArcs() {
    Alone few = new Alone(FEW);
    Alone many = new Alone(MANY);
    long[] ofFew = new long[ROUNDS];
    long[] ofMany = new long[ROUNDS];
    for (int i = 0; i < ROUNDS; i++) {
      ofFew[i] = few.nanosOfWrites();
      ofMany[i] = many.nanosOfWrites();
    }

    double growth = (double) min(ofMany) / min(ofFew);
    assertThat(growth).isLessThan(MAX_GROWTH);
  }

  private static long min(long[] nanos) {
    return IntStream.range(0, nanos.length).mapToLong(i -> nanos[i]).min().orElseThrow();
  }
}
