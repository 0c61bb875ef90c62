package io.kringle.pubsub.protocol.support;

import io.kringle.pubsub.messages.TreeMessage.MessageBatch;
import io.kringle.pubsub.messages.TreeMessage.MessageBundle;
import io.kringle.ring.Peer;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Sends published messages to this node's children in the multicast trees. The batches of all
 * topics for one child, from one turn of the event loop, share a network message.
 *
 * <p>Invariants: a child's batches keep their order, and none waits for a later turn.
 */
public final class ChildSender {
  /** A bundle is sent at once when it reaches this size. */
  private static final int MAX_BYTES = 64 * 1024;

  /** The approximate size of a published message without its payload. */
  private static final int OVERHEAD = 16;

  private final World world;
  private final Map<Peer, Pending> pending = new LinkedHashMap<>();
  private boolean isScheduled;

  private static final class Pending {
    private final List<MessageBatch> batches = new ArrayList<>();
    private long bytes;
  }

  public ChildSender(World world) {
    this.world = world;
  }

  /** Sends a batch, at the latest at the end of this turn. */
  public void send(Peer child, MessageBatch batch) {
    long bytes = batch.topic().length();
    for (var payload : batch.payloads()) {
      bytes += OVERHEAD + payload.size();
    }
    if (bytes >= MAX_BYTES) {
      flush(child);
      world.send(child, batch);
      return;
    }
    Pending bundle = pending.computeIfAbsent(child, none -> new Pending());
    bundle.batches.add(batch);
    bundle.bytes += bytes;
    if (bundle.bytes >= MAX_BYTES) {
      flush(child);
    } else if (!isScheduled) {
      isScheduled = true;
      world.after(Duration.ZERO, this::flushAll);
    }
  }

  private void flushAll() {
    isScheduled = false;
    List.copyOf(pending.keySet()).forEach(this::flush);
  }

  private void flush(Peer child) {
    Pending bundle = pending.remove(child);
    if (bundle != null) {
      List<MessageBatch> batches = bundle.batches;
      world.send(child, batches.size() == 1 ? batches.get(0) : new MessageBundle(batches));
    }
  }
}
