package io.kringle.replication.backup;

import io.kringle.common.Async;
import io.kringle.common.Failure;
import io.kringle.common.Ranges;
import io.kringle.common.Result;
import io.kringle.replication.ArcHealth;
import io.kringle.replication.ArcStatus;
import io.kringle.replication.Epochs;
import io.kringle.replication.messages.stored.RecoveryFence;
import io.kringle.replication.messages.stored.RestoreMark;
import io.kringle.replication.requests.ArcWalk;
import io.kringle.replication.requests.OperationClient;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.routing.AskOptions;
import io.kringle.spi.RestorePlan;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Puts a key range that has lost all its replicas back into service, without data. Nothing is known
 * of the lost arcs, so the new arc starts far beyond the epochs of all others. They remember its
 * epochs first, in case the range is lost again.
 */
record EmptyDeclaration(OperationClient client, Arc range, Consumer<Result<Arc>> done) {
  /** A lost arc may have been recovered this much more often than any other. */
  private static final int SKIPPED_RECOVERIES = 16;

  /** A merge from another ring's backup moves records ahead, by about 16 epochs by default. */
  private static final int SKIPPED_VERSION_EPOCHS = 128;

  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  void begin(List<ArcStatus> others) {
    Epochs known = others.stream().map(ArcStatus::epochs).reduce(Epochs.NONE, Epochs::max);
    Optional<RestorePlan> plan = planAfter(known);
    if (plan.isEmpty()) {
      client.fail(
          done,
          Failure.Kind.REFUSED,
          "the ring has used up its versions or fencing tokens; copy its records into a new"
              + " ring");
      return;
    }
    List<Id> starts =
        others.stream()
            .filter(arc -> arc.health().state() != ArcHealth.State.UNAVAILABLE)
            .map(arc -> arc.arc().from())
            .distinct()
            .toList();
    Async.all(starts, ArcWalk.MAX_CONCURRENCY, at -> reserve(at, plan.get()))
        .start(results -> create(plan.get()));
  }

  /** One arc that remembers is enough, so a failure is no reason to leave the range unusable. */
  private Async<Id> reserve(Id at, RestorePlan plan) {
    return answered ->
        client.execute(
            at,
            new BackupMessage.TakeStep(at, plan, RestoreMark.Step.RESERVE),
            TIMEOUT,
            result -> answered.accept(Result.ok(at)));
  }

  private Optional<RestorePlan> planAfter(Epochs known) {
    if (known.version() > Ranges.MAX_NUMBER / 4
        || known.recoveries() > RecoveryFence.MAX_RECOVERIES - SKIPPED_RECOVERIES) {
      return Optional.empty();
    }
    long base =
        RestorePlan.afterLoss(known.version(), Instant.ofEpochMilli(client.node.world.wallClock()))
            .orElse(
                RestorePlan.skipping(SKIPPED_VERSION_EPOCHS, 0, known.version(), 0).versionBase());
    return Optional.of(new RestorePlan(0, base, known.recoveries() + SKIPPED_RECOVERIES));
  }

  private void create(RestorePlan plan) {
    long arc = client.node.world.random().nextLong();
    client.node.routing.ask(
        range.from(),
        new BackupMessage.CreateEmpty(
            arc, range, new Epochs(plan.versionBase(), plan.recoveries())),
        AskOptions.within(TIMEOUT),
        result -> done.accept(result.then(EmptyDeclaration::outcome)));
  }

  private static Result<Arc> outcome(Message reply) {
    if (reply instanceof BackupMessage.Declined declined) {
      return Result.failed(declined.kind(), declined.reason());
    }
    return reply instanceof BackupMessage.StepTaken taken
        ? Result.ok(taken.range())
        : Result.failed(Failure.Kind.UNAVAILABLE, "unexpected reply from the owner of the range");
  }
}
