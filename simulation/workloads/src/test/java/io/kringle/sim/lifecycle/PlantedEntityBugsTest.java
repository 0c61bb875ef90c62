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
import io.kringle.sim.WriteInterceptor;
import io.kringle.sim.run.Run;
import io.kringle.workloads.SeedSearch;
import io.kringle.workloads.entities.EntitiesDriver;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that the simulation finds bugs that are planted in the writes of entities. */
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
        .containsPattern(
            "the acknowledged command .* is lost|got another reply when it was repeated");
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
            all.archive(),
            all.outbox(),
            cursors ? all.cursors() : List.of(),
            all.timers(),
            all.headers(),
            all.unknown());
    Edit edit = new Edit.Attach(Bytes.of(CODEC.encode(kept)), attach.alarm());
    return write.with(write.condition(), Optional.of(edit));
  }

  private static Optional<String> violation(UnaryOperator<Write> bug) {
    return Run.of(EntitiesDriver.PROVIDER)
        .run(SeedSearch.hectic(1, "", 3, 25).with(new DoubtfulWrites(bug)))
        .violation();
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
    public Records around(World world, Records records) {
      WriteInterceptor doubtful =
          (asked, timeout, done) -> {
            if (!asked.is(Edit.Attach.class)) {
              records.write(asked, timeout, done);
              return;
            }
            Write write = bug.apply(asked);
            switch (world.random().nextInt(6)) {
              case 0 -> records.write(write, timeout, outcome -> done.accept(UNKNOWN));
              case 1 -> {
                world.after(Duration.ZERO, () -> done.accept(UNKNOWN));
                world.after(LATE, () -> records.write(write, timeout, outcome -> {}));
              }
              default -> records.write(write, timeout, done);
            }
          };
      return doubtful.around(records);
    }
  }
}
