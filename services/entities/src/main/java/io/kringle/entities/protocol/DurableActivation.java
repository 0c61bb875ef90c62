package io.kringle.entities.protocol;

import io.kringle.HostedName;
import io.kringle.common.Failure;
import io.kringle.common.Ranges;
import io.kringle.common.Result;
import io.kringle.entities.messages.EntityId;
import io.kringle.entities.messages.EntityMessage;
import io.kringle.entities.messages.EntityMessage.Failed;
import io.kringle.entities.messages.EntityMessage.Handled;
import io.kringle.entities.messages.EntityMessage.InDoubt;
import io.kringle.entities.messages.EntityMessage.NotOwner;
import io.kringle.entities.messages.EntityMessage.Notify;
import io.kringle.entities.messages.EntityMessage.Outcome;
import io.kringle.entities.messages.EntityMessage.Rejected;
import io.kringle.entities.messages.EntityMetadata.Segment;
import io.kringle.node.spi.hosts.Hosts;
import io.kringle.replication.Records;
import io.kringle.replication.WriteOutcome;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Runs a persistent actor (a durable entity), with one replicated write per batch of work. An
 * {@link EntityBatch} handles the waiting work against the cached snapshot. Its result is committed
 * by a write on the condition of the cached version, or, if nothing changed, by a read that finds
 * that version.
 *
 * <p>Invariants: at most one batch is in progress. No response, notification or alarm depends on a
 * batch that is not committed. So any number of activations of one entity are safe.
 */
final class DurableActivation extends Activation {
  private static final int MAX_CONFLICTS = 4;

  private static final long MIN_TIMEOUT_MILLIS = 1_000;
  private static final long RESPONSE_MILLIS = 300;
  private static final int MAX_ATTEMPTS = 75;
  private static final Duration RETRY_DELAY = Duration.ofMillis(20);
  private static final long BLOCKED_MILLIS = 5_000;

  /** The assumed heap of an activation without a state. */
  private static final int BASE_BYTES = 1_024;

  private static final NotOwner NOT_OWNER = new NotOwner();

  private final HostContext host;
  private final Inbox inbox;
  private final Outbox outbox;
  private final ReplyArchive archive;

  /** Oldest first. The first {@link #requestsInBatch} belong to the current batch. */
  private final List<Request> requests = new ArrayList<>();

  private final List<Consumer<Message>> wakes = new ArrayList<>();
  private int requestsInBatch;
  private int wakesInBatch;
  private Phase phase = Phase.IDLE;

  /** The last committed content, with receipts that need no write; null until it is loaded. */
  private @Nullable EntitySnapshot snapshot;

  private long version;
  private Optional<String> contentType = Optional.empty();

  /** The entity's clock minus the node's, in milliseconds. */
  private long clockOffset;

  private int conflicts;

  /** The attempts in a row to find a host for a batch. */
  private int attempts;

  private long batchBegan;

  private enum Phase {
    IDLE,
    /** Loading, or validating a batch. */
    READING,
    RUNNING,
    WRITING,
    ENDED
  }

  /** A command, with its deadline in milliseconds of the node's clock. */
  private record Request(QueuedCommand command, long deadline, Consumer<Message> respond) {}

  DurableActivation(HostContext host, EntityId entity, Id position) {
    super(host.table(), entity, position);
    this.host = host;
    inbox = new Inbox(this, host.records(), this::advance);
    outbox = new Outbox(entity, host, this::notifyReceivers);
    archive = new ReplyArchive(host, position, this::advance);
  }

  @Override
  void invoke(QueuedCommand command, Consumer<Message> respond) {
    requests.add(new Request(command, millis() + command.request.timeoutMillis(), respond));
    advance();
  }

  void wake(Consumer<Message> respond) {
    wakes.add(respond);
    advance();
  }

  void notified(Notify request, Consumer<Message> respond) {
    inbox.notified(request, respond);
    advance();
  }

  @Override
  boolean isIdle() {
    return super.isIdle()
        && phase == Phase.IDLE
        && inbox.isEmpty()
        && outbox.isIdle()
        && archive.isIdle();
  }

  /** A write in flight still answers its callers, who would otherwise be in doubt. */
  @Override
  void stop() {
    if (phase != Phase.WRITING) {
      end(NOT_OWNER);
    }
  }

  private long millis() {
    return Math.floorDiv(host.world().now(), 1_000_000);
  }

  /** Ends before the oldest caller gives up, so that it learns why the store has failed. */
  private Duration timeout() {
    long left =
        requests.isEmpty()
            ? Long.MAX_VALUE
            : requests.get(0).deadline() - millis() - RESPONSE_MILLIS;
    return Duration.ofMillis(
        Math.max(MIN_TIMEOUT_MILLIS, Math.min(left, EntityRecords.MAX_TIMEOUT.toMillis())));
  }

  @Override
  boolean isRunningBatch() {
    return phase == Phase.RUNNING;
  }

  @Override
  boolean isBlocked() {
    return isRunningBatch() && millis() - batchBegan > BLOCKED_MILLIS;
  }

  private void notifyReceivers() {
    if (phase != Phase.ENDED && snapshot != null) {
      outbox.send();
    }
    advance();
  }

  private void advance() {
    if (phase != Phase.IDLE) {
      return;
    }
    if (snapshot == null) {
      load();
      return;
    }
    inbox.fetch(snapshot.metadata());
    List<EntityBatch.Mail> mail = inbox.take();
    if (requests.isEmpty() && wakes.isEmpty() && mail.isEmpty() && !hasOwnWork()) {
      return;
    }
    List<EntityBatch.TimedCommand> calls = new ArrayList<>(requests.size());
    Map<String, Outcome> recalled = new HashMap<>();
    for (Request each : requests) {
      String key = each.command.idempotencyKey();
      Optional<Segment> segment =
          ReplyArchive.find(snapshot.metadata(), key, millis() + clockOffset);
      segment.flatMap(found -> archive.recall(found, key)).ifPresent(old -> recalled.put(key, old));
      if (segment.isPresent() && !recalled.containsKey(key)) {
        if (calls.isEmpty()) {
          phase = Phase.READING;
          archive.load(segment.get(), timeout(), then(replies -> resume()));
          return;
        }
        break;
      }
      each.command.limitWait(backlog());
      each.command.timing.start(host.world().now());
      calls.add(new EntityBatch.TimedCommand(each.command, each.deadline + clockOffset));
    }
    archive.unload();
    wakesInBatch = wakes.size();
    run(
        snapshot,
        new EntityBatch.Input(
            outbox.acknowledgements(), wakesInBatch > 0, mail, calls, recalled, archive.written()));
  }

  private boolean hasOwnWork() {
    return outbox.needsBatch() || archive.written().isPresent();
  }

  private void resume() {
    if (phase != Phase.ENDED) {
      phase = Phase.IDLE;
      advance();
    }
  }

  private void load() {
    phase = Phase.READING;
    host.records().read(entity, Records.Parts.VALUE, timeout(), then(this::loaded));
  }

  private void loaded(EntityRecords.Stored stored) {
    if (!table.resize(this, BASE_BYTES + 2L * stored.bytes())) {
      end(
          new Rejected(
              Failure.Kind.OVERLOADED, "the states of busy entities fill the node's cache"));
      return;
    }
    snapshot = stored.snapshot();
    version = stored.version();
    contentType = stored.contentType();
    clockOffset = stored.time() - millis();
    phase = Phase.IDLE;
    outbox.update(version, stored.snapshot().metadata());
    notifyReceivers();
  }

  private void run(EntitySnapshot before, EntityBatch.Input input) {
    phase = Phase.RUNNING;
    batchBegan = millis();
    long offset = clockOffset;
    long firstId = host.world().random().nextLong(1, Ranges.MAX_NUMBER);
    LostCommands.Batch losses = host.losses().begin(entity);
    Function<Evaluator, EntityBatch.Output> batch =
        handler ->
            new EntityBatch(entity, losses.guard(handler), before, offset, firstId).run(input);

    HostedType type = host.types().find(entity.type()).orElse(null);
    if (type instanceof HostedType.Durable local
        && !host.hosts()
            .isRelieved(HostedName.Kind.ENTITY, entity.type(), position, host.world().now())) {
      contentType = local.contentType();
      Consumer<Result<EntityBatch.Output>> done =
          unlessLost(losses, then(output -> commit(input, output)));
      new WatchedRun<>(host, local, entity, batch, () -> phase != Phase.ENDED, done).start();
    } else if (type instanceof HostedType.Actors) {
      end(HostContext.notDurable(entity));
    } else {
      RemoteBatch remote = new RemoteBatch(host, entity, before.state(), batch);
      remote
          .collect()
          .ifPresentOrElse(output -> commit(input, output), () -> ask(remote, input, losses));
    }
  }

  private void ask(RemoteBatch batch, EntityBatch.Input input, LostCommands.Batch losses) {
    Hosts.Host remote = host.hostOf(entity, position).orElse(null);
    if (remote == null) {
      withoutHost(batch, input);
    } else if (!HostContext.isDurable(remote)) {
      end(HostContext.notDurable(entity));
    } else {
      Consumer<Result<RemoteBatch.Completed>> done =
          unlessLost(
              losses,
              then(completed -> {
                contentType = completed.contentType();
                commit(input, completed.output());
              }));
      batch.evaluate(
          remote,
          result -> {
            if (!result.hasFailed(Failure.Kind.UNAVAILABLE) || !retry()) {
              done.accept(result);
            }
          });
    }
  }

  /** Repeats a batch whose host was lost. Nothing of it was committed. */
  private <T> Consumer<Result<T>> unlessLost(LostCommands.Batch losses, Consumer<Result<T>> next) {
    return result -> {
      if (result.hasFailed(Failure.Kind.OUTCOME_UNKNOWN)) {
        losses.lost();
        long spread = host.world().random().nextLong(LostCommands.MAX_SPREAD.toMillis());
        host.world().after(RETRY_DELAY.plusMillis(spread), this::resume);
      } else {
        if (result.isOk()) {
          losses.evaluated();
        }
        next.accept(result);
      }
    };
  }

  /** Retries the batch after a delay, or returns false after the maximum number of attempts. */
  private boolean retry() {
    boolean mayRetry = ++attempts <= MAX_ATTEMPTS;
    if (mayRetry) {
      host.world().after(RETRY_DELAY, this::resume);
    }
    return mayRetry;
  }

  /** Returns the waiting work to its senders, who retry. Only the outbox goes on. */
  private void withoutHost(RemoteBatch batch, EntityBatch.Input input) {
    if (host.hosts().isSearching(HostedName.Kind.ENTITY, entity.type()) && retry()) {
      return;
    }
    attempts = 0;
    if (requests.isEmpty() && wakes.isEmpty() && input.mail().isEmpty()) {
      commit(input, batch.withoutHost());
    } else {
      rejectAll(host.withoutHost(entity));
      outbox.update(version, Objects.requireNonNull(snapshot).metadata());
      phase = Phase.IDLE;
      notifyReceivers();
    }
  }

  private void commit(EntityBatch.Input input, EntityBatch.Output output) {
    attempts = 0;
    requestsInBatch = output.responses().size();
    requests
        .subList(0, requestsInBatch)
        .forEach(each -> each.command.timing.replicate(host.world().now()));
    long handled =
        requests.stream().limit(requestsInBatch).filter(each -> !each.command.isSkipped()).count();
    if (handled > 0) {
      backlog().served((millis() - batchBegan) * 1_000_000 / handled);
    }
    if (output.needsWrite()) {
      phase = Phase.WRITING;
      Consumer<WriteOutcome> written =
          outcome -> {
            if (outcome instanceof WriteOutcome.Written next) {
              version = next.version();
              committed(input, output);
            } else {
              conflict();
            }
          };
      EntitySnapshot after = output.snapshot();
      Optional<Duration> alarm = after.alarm(after.metadata().clock());
      host.<Result<WriteOutcome>>charging(
          output.payer(),
          entity,
          done -> host.records().write(entity, version, after, contentType, alarm, timeout(), done),
          then(written));
    } else {
      phase = Phase.READING;
      Consumer<EntityRecords.Stored> validated =
          current -> {
            if (current.version() == version) {
              committed(input, output);
            } else {
              conflict();
            }
          };
      host.records().read(entity, Records.Parts.VERSION, timeout(), then(validated));
    }
  }

  private void committed(EntityBatch.Input input, EntityBatch.Output output) {
    EntitySnapshot after = output.snapshot();
    snapshot = after;
    conflicts = 0;
    shareFailures(output.responses());
    respondToBatch(output.responses()::get);
    List<Consumer<Message>> woken = wakes.subList(0, wakesInBatch);
    woken.forEach(respond -> respond.accept(Handled.NO_REPLY));
    woken.clear();
    inbox.committed(output.acknowledgements());
    outbox.committed(input.acknowledgements());
    archive.committed(input.archived(), after.metadata());
    output.timerFailure().ifPresent(problem -> host.warnings().report(entity, problem));
    outbox.update(version, after.metadata());
    outbox.send();
    if (isStopping) {
      end(NOT_OWNER);
    } else if (!table.resize(this, BASE_BYTES + 2 * output.bytes())) {
      end(new Rejected(Failure.Kind.UNAVAILABLE, "the node's cache of states is full"));
    } else {
      inbox.cleanUp(after.metadata(), input.isWoken() && after.state().isEmpty(), millis());
      resume();
    }
  }

  /**
   * An idempotency key remembers no exception. But a retry that is already waiting gets it, or a
   * handler that fails after its caller has retried would run again and again.
   */
  private void shareFailures(List<EntityMessage> responses) {
    for (int i = 0; i < requestsInBatch; i++) {
      QueuedCommand ran = requests.get(i).command;
      if (responses.get(i) instanceof Failed failure
          && failure.kind() == Failure.Kind.REFUSED
          && ReceiptTable.isKeyed(ran.request)
          && ran.sharedFailure.isEmpty()) {
        requests.stream()
            .skip(requestsInBatch)
            .filter(waiting -> waiting.command.isRetryOf(ran))
            .forEach(waiting -> waiting.command.sharedFailure = Optional.of(failure));
      }
    }
  }

  private void respondToBatch(IntFunction<Message> response) {
    for (int i = 0; i < requestsInBatch; i++) {
      requests.get(i).respond().accept(response.apply(i));
    }
    requests.subList(0, requestsInBatch).clear();
    requestsInBatch = 0;
  }

  /** Another activation, or a user of the store, has changed the record: the batch is repeated. */
  private void conflict() {
    if (isStopping) {
      end(NOT_OWNER);
    } else if (++conflicts > MAX_CONFLICTS) {
      end(new Rejected(Failure.Kind.UNAVAILABLE, "others keep changing its record"));
    } else {
      snapshot = null;
      inbox.reset();
      load();
    }
  }

  /** Returns a callback that continues after a success, and ends the activation otherwise. */
  private <T> Consumer<Result<T>> then(Consumer<T> next) {
    return result -> {
      if (phase == Phase.ENDED) {
        return;
      }
      result.ifOkOrElse(next, this::failed);
    };
  }

  private void failed(Failure failure) {
    Failure.Kind kind = failure.kind();
    boolean isInDoubt = kind == Failure.Kind.OUTCOME_UNKNOWN || kind == Failure.Kind.TIMEOUT;
    if (isInDoubt && phase == Phase.WRITING) {
      respondToBatch(any -> new InDoubt(failure.message()));
    }
    end(new Rejected(isInDoubt ? Failure.Kind.UNAVAILABLE : kind, failure.message()));
  }

  private void end(Message response) {
    phase = Phase.ENDED;
    rejectAll(response);
    table.remove(this);
  }

  private void rejectAll(Message response) {
    requests.forEach(request -> request.respond().accept(response));
    requests.clear();
    wakes.forEach(respond -> respond.accept(response));
    wakes.clear();
    inbox.rejectAll(response);
  }
}
