package io.kringle.grpc.mesh;

import io.kringle.grpc.mesh.MeshWorld.Retained;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Publishes each message of the flooding mesh to the ring's topic, once, even if several nodes
 * receive it.
 *
 * <p>The topic discards a publish whose key is among its last 1 024 messages. A node that falls
 * further behind would publish a duplicate, so each node also reads the topic, withdraws the floods
 * that it finds there, and publishes only while it has read nearly all messages. An earlier copy of
 * a flood is then either known to this node, or recent enough for the topic to know its key.
 */
final class TopicBridge {
  /** Leaves 768 keys for messages that are published between the check and the publish. */
  private static final int MAX_UNREAD = 256;

  private static final int MAX_BATCH = 64;

  private final MeshWorld world;
  private final long maxBytes;

  /** The floods that the topic is not known to have, oldest first. */
  private final Map<String, KeyedFlood> pending = new LinkedHashMap<>();

  private long bytes;
  private long lastRead;
  private int inFlight;

  /** Set after a failure, so that the retry waits for the next tick. */
  private boolean isPaused;

  TopicBridge(MeshWorld world, long maxBytes) {
    this.world = world;
    this.maxBytes = maxBytes;
  }

  long queuedBytes() {
    return bytes;
  }

  /** Queues a flood, unless the queue is full. */
  boolean offer(KeyedFlood item) {
    if (bytes + item.bytes() > maxBytes) {
      return false;
    }
    if (pending.putIfAbsent(item.key(), item) == null) {
      bytes += item.bytes();
    }
    flush();
    return true;
  }

  void readUpTo(long sequence) {
    lastRead = sequence;
  }

  /** Withdraws a flood that the topic has. */
  void published(String key) {
    KeyedFlood item = pending.remove(key);
    if (item != null) {
      bytes -= item.bytes();
    }
  }

  void tick() {
    isPaused = false;
    flush();
  }

  private void flush() {
    if (inFlight == 0 && !isPaused && !pending.isEmpty()) {
      inFlight++;
      world.describeTopic(this::publishBatch, () -> finished(false));
    }
  }

  private void publishBatch(Retained topic) {
    boolean isCaughtUp = topic.last() - Math.max(lastRead, topic.first() - 1) <= MAX_UNREAD;
    List<KeyedFlood> batch = pending.values().stream().limit(isCaughtUp ? MAX_BATCH : 0).toList();
    for (KeyedFlood item : batch) {
      inFlight++;
      world.publish(
          item.flood(),
          isStored -> {
            if (isStored) {
              published(item.key());
            }
            finished(isStored);
          });
    }
    finished(isCaughtUp);
  }

  private void finished(boolean hasSucceeded) {
    inFlight--;
    isPaused |= !hasSucceeded;
    flush();
  }
}
