package io.kringle.workloads.tasks;

import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.node.spi.Envelope;
import io.kringle.replication.CollectionKind;
import io.kringle.replication.ItemCollections;
import io.kringle.ring.Codec;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.World;
import io.kringle.sim.ForwardingCollections;
import io.kringle.storage.table.Change;
import io.kringle.tasks.messages.TaskItem;
import io.kringle.tasks.messages.TaskMessage;
import io.kringle.tasks.protocol.Tasks;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Checks in a simulation that a task is taken from its worker only if the worker has been silent
 * for four seconds, or has restarted. Only then can two attempts overlap.
 */
final class ClaimChecker extends ForwardingCollections {
  private static final long LEASE = Duration.ofSeconds(4).toNanos();

  private final World world;
  private final Codec codec;
  private final TaskChecker checker;

  /** The time of the last request of each worker session. */
  private final Map<Worker, Map<Long, Long>> heard = new HashMap<>();

  /** Whether the leader is handling a worker's own results, or a cancellation. */
  private boolean isFinishing;

  private record Worker(Id collection, Id node) {}

  ClaimChecker(ItemCollections collections, World world, Codec codec, TaskChecker checker) {
    super(collections);
    this.world = world;
    this.codec = codec;
    this.checker = checker;
  }

  @Override
  protected void pass(Receiver handler, Id collection, Message request, Consumer<Message> answer) {
    if (request instanceof TaskMessage.PollRequest take) {
      heard
          .computeIfAbsent(new Worker(collection, take.node()), none -> new HashMap<>())
          .put(take.session(), world.now());
    }
    isFinishing =
        request instanceof TaskMessage.ReportResults
            || request instanceof TaskMessage.CancelOrRetry;
    super.pass(handler, collection, request, answer.andThen(this::answered));
    isFinishing = false;
  }

  @Override
  public Optional<Failure> change(Id collection, Change change, Consumer<Boolean> done) {
    if (!isFinishing && CollectionKind.of(collection).equals(Tasks.KIND)) {
      change
          .removed()
          .forEach(key -> item(collection, key).ifPresent(item -> removed(collection, item)));
    }
    return super.change(collection, change, done);
  }

  private void answered(Message response) {
    if (response instanceof TaskMessage.PollResponse poll) {
      poll.assignments()
          .forEach(
              each -> checker.retries.assigned(each.token(), text(each.body()), each.attempt()));
    }
  }

  /** A body is a JSON string, and the drivers use no character that needs an escape. */
  private static String text(Bytes body) {
    return Bytes.of(Envelope.open(body).payload()).toUtf8().replace("\"", "");
  }

  private void removed(Id collection, Bytes item) {
    if (codec.decode(item.array()) instanceof TaskItem.Claim claim) {
      checker.retries.discard(claim.token());
      Map<Long, Long> sessions =
          heard.getOrDefault(new Worker(collection, claim.node()), new HashMap<>());
      Long last = sessions.get(claim.session());
      if (last != null && sessions.size() == 1 && world.now() - last < LEASE) {
        checker.violation(claim + " was revoked from a node whose lease had not expired");
      }
    }
  }
}
