package io.kringle.sim.services;

import io.kringle.replication.ItemCollections;
import io.kringle.ring.Bytes;
import io.kringle.ring.Codec;
import io.kringle.ring.Failure;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.World;
import io.kringle.services.messages.TaskItem;
import io.kringle.services.messages.TaskMessage;
import io.kringle.sim.ForwardingCollections;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Watches one life of a leader: it takes an attempt away only from a worker that has been silent
 * for four seconds, or of which it has heard another life. So only then can two attempts overlap.
 */
final class ClaimChecker extends ForwardingCollections {
  private static final long LEASE = Duration.ofSeconds(4).toNanos();

  private final World world;
  private final Codec codec;
  private final TaskLog log;

  /** When each session of a worker was heard last. */
  private final Map<Worker, Map<Long, Long>> heard = new HashMap<>();

  /** Whether the leader is noting what a worker says of its own attempts, or cancels one. */
  private boolean isFinishing;

  private record Worker(Id shelf, Id node) {}

  ClaimChecker(ItemCollections shelves, World world, Codec codec, TaskLog log) {
    super(shelves);
    this.world = world;
    this.codec = codec;
    this.log = log;
  }

  @Override
  protected void pass(Handler handler, Id shelf, Message question, Consumer<Message> answer) {
    if (question instanceof TaskMessage.Take take) {
      heard
          .computeIfAbsent(new Worker(shelf, take.node()), none -> new HashMap<>())
          .put(take.session(), world.now());
    }
    isFinishing = question instanceof TaskMessage.Finish || question instanceof TaskMessage.Manage;
    super.pass(handler, shelf, question, answer);
    isFinishing = false;
  }

  @Override
  public Optional<Failure> change(Id shelf, Change change, Consumer<Boolean> done) {
    if (!isFinishing) {
      change.removed().forEach(key -> item(shelf, key).ifPresent(item -> removed(shelf, item)));
    }
    return super.change(shelf, change, done);
  }

  private void removed(Id shelf, Bytes item) {
    if (codec.decode(item.array()) instanceof TaskItem.Claim claim) {
      Map<Long, Long> sessions =
          heard.getOrDefault(new Worker(shelf, claim.node()), new HashMap<>());
      Long last = sessions.get(claim.session());
      if (last != null && sessions.size() == 1 && world.now() - last < LEASE) {
        log.wrong(claim + " was taken from a node that was not silent");
      }
    }
  }
}
