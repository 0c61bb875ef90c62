package io.kringle.workloads.sagas;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.SagaStatus.StepState;
import io.kringle.codec.KryoCodec;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.node.Schemas;
import io.kringle.replication.ItemCollections;
import io.kringle.ring.Codec;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.sagas.messages.PlannedStep;
import io.kringle.sagas.messages.SagaMessage;
import io.kringle.sagas.messages.SagaRecord;
import io.kringle.sim.ForwardingCollections;
import io.kringle.sim.WorldFilter;
import io.kringle.sim.workload.RunConfig;
import io.kringle.sim.workload.RunResult;
import io.kringle.storage.table.Change;
import io.kringle.workloads.SeedSearch;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The simulation of sagas passes for correct nodes, and finds planted bugs. */
class SagasRunTest {
  private static final Codec CODEC = new KryoCodec(Schemas.all());

  private static RunResult run(RunConfig config, WorldFilter filter) {
    return SagasDriver.WORKLOAD.run(config.with(filter));
  }

  @Test
  @Tag("long")
  void everySagaEndsWithAllEffectsOrNoneOrStuck() {
    RunResult result = run(SeedSearch.underAllFaults(1), WorldFilter.NONE);

    assertThat(result.violation()).isEmpty();
    assertThat(result.measurements().count(SagaChecker.COMPLETED)).isPositive();
    assertThat(result.measurements().count(SagaChecker.COMPENSATED)).isPositive();
  }

  @Test
  @Tag("long")
  void detectsCompensationInForwardOrder() {
    assertFound("an earlier step was compensated before hotel", 1, ForwardOrder::new);
  }

  @Test
  @Tag("long")
  void detectsUncompensatedStepWithUnknownOutcome() {
    assertFound(
        "an earlier step was compensated before|is in effect", 1, UnknownOutcomeIgnored::new);
  }

  private static void assertFound(String expected, long first, UnaryOperator<ItemCollections> bug) {
    WorldFilter filter = WorldFilter.ofCollections((world, collections) -> bug.apply(collections));
    SeedSearch.assertFound(
        expected,
        first,
        seed ->
            run(SeedSearch.hectic(seed, "", 3, 8), filter)
                .violation()
                .filter(Pattern.compile(expected).asPredicate()),
        seed -> run(SeedSearch.hectic(seed, "", 3, 8), WorldFilter.NONE).violation());
  }

  /** When the last step fails, the steps before it are compensated from first to last. */
  private static final class ForwardOrder extends ForwardingCollections {
    ForwardOrder(ItemCollections collections) {
      super(collections);
    }

    @Override
    public Optional<Failure> change(Id collection, Change change, Consumer<Boolean> done) {
      List<Item> puts = change.puts().stream().map(ForwardOrder::alter).toList();
      return super.change(
          collection, new Change(puts, change.removed(), change.addsData(), change.token()), done);
    }

    private static Item alter(Item put) {
      int last = SagaChecker.STEPS.size() - 1;
      if (!(CODEC.decode(put.value().array()) instanceof SagaRecord saga)
          || saga.progress().steps().indexOf(StepState.COMPENSATING) != last) {
        return put;
      }
      List<PlannedStep> plan = new ArrayList<>(saga.plan());
      plan.subList(0, last)
          .sort(Comparator.comparingInt(step -> -SagaChecker.STEPS.indexOf(step.name())));
      SagaRecord altered =
          new SagaRecord(
              saga.name(),
              saga.id(),
              saga.token(),
              plan,
              saga.progress(),
              saga.task(),
              saga.startedAt(),
              saga.changedAt(),
              saga.unknown());
      return new Item(put.key(), Bytes.of(CODEC.encode(altered)));
    }
  }

  /** The compensation of a step that timed out counts as done, but its handler does not run. */
  private static final class UnknownOutcomeIgnored extends ForwardingCollections {
    UnknownOutcomeIgnored(ItemCollections collections) {
      super(collections);
    }

    @Override
    public void request(
        Id collection, Message request, RequestOptions options, Consumer<Result<Message>> done) {
      super.request(
          collection,
          request,
          options,
          result -> {
            if (request instanceof SagaMessage.BeginAction begin
                && result instanceof Result.Ok<Message> ok
                && ok.value() instanceof SagaMessage.SagaPage page
                && page.sagas().stream().anyMatch(view -> hasTimedOut(view.saga()))) {
              super.request(
                  collection,
                  new SagaMessage.ActionSucceeded(begin.ticket(), Optional.empty()),
                  options,
                  done);
            } else {
              done.accept(result);
            }
          });
    }

    private static boolean hasTimedOut(SagaRecord saga) {
      return saga.progress().failure().matches("step '" + saga.step().name() + "'.*timed out.*");
    }
  }
}
