package io.kringle.sim.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import io.kringle.WriteCondition;
import io.kringle.codec.KryoCodec;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.entities.messages.EntityMetadata;
import io.kringle.node.Schemas;
import io.kringle.replication.Edit;
import io.kringle.replication.Records;
import io.kringle.replication.Write;
import io.kringle.replication.WriteOutcome;
import io.kringle.ring.Codec;
import io.kringle.ring.Inbound;
import io.kringle.ring.Peer;
import io.kringle.ring.World;
import io.kringle.sim.WorldFilter;
import io.kringle.sim.run.Run;
import io.kringle.sim.workload.RunConfig;
import io.kringle.sim.workload.RunResult;
import io.kringle.workloads.entities.EntitiesDriver;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that the lifecycle simulation finds bugs that are planted in the writes of entities. */
@Tag("long")
final class PlantedEntityBugsTest {
  private static final Codec CODEC = new KryoCodec(Schemas.all());

  @Test
  void writesWithAnUnknownOutcomeAloneBreakNothing() {
    assertThat(violation(write -> write)).isEmpty();
  }

  @Test
  void findsAStaleActivationThatWritesWithoutACondition() {
    assertThat(violation(write -> write.with(WriteCondition.NONE, write.edit())))
        .get(STRING)
        .containsPattern("the acknowledged command .* is lost");
  }

  @Test
  void findsReceiptsThatAreNotStored() {
    assertThat(violation(write -> keeping(write, false, true)))
        .get(STRING)
        .contains("took effect twice");
  }

  @Test
  void findsCursorsThatAreNotStored() {
    assertThat(violation(write -> keeping(write, true, false)))
        .get(STRING)
        .containsPattern("the message of .* arrived twice");
  }

  private static Write keeping(Write write, boolean receipts, boolean cursors) {
    Edit.Attach attach = (Edit.Attach) write.edit().orElseThrow();
    if (attach.data().size() == 0) {
      return write;
    }
    EntityMetadata all = (EntityMetadata) CODEC.decode(attach.data().array());
    EntityMetadata kept =
        new EntityMetadata(
            all.clock(),
            receipts ? all.sessions() : List.of(),
            all.keyedReplies(),
            all.outbox(),
            cursors ? all.cursors() : List.of(),
            all.timers(),
            all.unknown());
    Edit edit = new Edit.Attach(Bytes.of(CODEC.encode(kept)), attach.alarm());
    return write.with(write.condition(), Optional.of(edit));
  }

  /** Runs the first seed that uses entities and a merge, which is the cheapest procedure. */
  private static Optional<String> violation(UnaryOperator<Write> bug) {
    List<Procedure> procedures = List.of(Procedure.values());
    return LongStream.iterate(procedures.indexOf(Procedure.MERGE), seed -> seed + procedures.size())
        .limit(10)
        .mapToObj(seed -> run(seed, bug))
        .filter(result -> result.measurements().count(EntitiesDriver.PROVIDER.figure()) > 0)
        .findFirst()
        .orElseThrow()
        .violation();
  }

  private static RunResult run(long seed, UnaryOperator<Write> bug) {
    RunConfig config =
        RunConfig.of(seed, Set.of())
            .with(Procedures.COUNT, 1)
            .with(Procedures.NODES, Operator.REPLICAS)
            .with(new DoubtfulWrites(bug));
    return Run.withProcedures(List.of(EntitiesDriver.PROVIDER)).run(config);
  }

  /**
   * Applies a bug to each write, and lets some end with an unknown outcome, as a failing leader
   * does. The bugs then do harm in every run, and not only after a crash at the right moment.
   */
  private static final class DoubtfulWrites implements WorldFilter {
    private static final Result<WriteOutcome> UNKNOWN =
        Result.failed(Failure.Kind.OUTCOME_UNKNOWN, "the leader does not respond");
    private static final Duration LATE = Duration.ofSeconds(8);

    private final UnaryOperator<Write> bug;

    DoubtfulWrites(UnaryOperator<Write> bug) {
      this.bug = bug;
    }

    @Override
    public World around(Peer self, World world, Supplier<Inbound> node) {
      return world;
    }

    @Override
    @SuppressWarnings("unchecked") // Justification: the signature of Records.write.
    public Records around(World world, Records records) {
      InvocationHandler handler =
          (proxy, method, arguments) -> {
            if (!method.getName().equals("write")
                || !((Write) arguments[0]).is(Edit.Attach.class)) {
              return method.invoke(records, arguments);
            }
            Write write = bug.apply((Write) arguments[0]);
            Duration timeout = (Duration) arguments[1];
            var done = (Consumer<Result<WriteOutcome>>) arguments[2];
            switch (world.random().nextInt(6)) {
              case 0 -> records.write(write, timeout, outcome -> done.accept(UNKNOWN));
              case 1 -> {
                world.after(Duration.ZERO, () -> done.accept(UNKNOWN));
                world.after(LATE, () -> records.write(write, timeout, outcome -> {}));
              }
              default -> records.write(write, timeout, done);
            }
            return null;
          };
      return (Records)
          Proxy.newProxyInstance(
              Records.class.getClassLoader(), new Class<?>[] {Records.class}, handler);
    }
  }
}
