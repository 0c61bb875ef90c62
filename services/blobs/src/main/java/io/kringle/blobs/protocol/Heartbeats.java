package io.kringle.blobs.protocol;

import io.kringle.blobs.messages.BlobMessage.Heartbeat;
import io.kringle.blobs.messages.BlobMessage.HeartbeatAck;
import io.kringle.common.Result;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.function.Supplier;

/**
 * Tells the blob catalog periodically that this node still has its copies, with one request for
 * each key range (arc). It learns from the responses where the arcs end.
 */
final class Heartbeats {
  private final CatalogClient catalog;
  private final Supplier<Heartbeat> heartbeat;
  private final Listener listener;

  /** The last shard of each arc, as far as known. */
  private final BitSet arcEnds = new BitSet();

  /** The shards whose heartbeat is in flight, or follows one that is. */
  private final BitSet running = new BitSet();

  /** Connects the heartbeats with the reports. */
  interface Listener {
    /** Returns whether a shard has a report that must be renewed. */
    boolean hasReport(int shard);

    /** Learns whether a shard has a report of this node, and whether it waits for another. */
    void acknowledged(int shard, boolean isKnown, boolean isWaiting);

    /** Learns whether a node that has sent a waiting heartbeat must still wait for a shard. */
    void answered(Heartbeat waiting, int shard, boolean lacksCopies);
  }

  Heartbeats(CatalogClient catalog, Supplier<Heartbeat> heartbeat, Listener listener) {
    this.catalog = catalog;
    this.heartbeat = heartbeat;
    this.listener = listener;
  }

  /** Sends heartbeats to some shards. The arcs that are known do not wait for each other. */
  void send(BitSet shards) {
    List<Integer> due = shards.stream().filter(shard -> !running.get(shard)).boxed().toList();
    due.forEach(running::set);
    Map<Integer, List<Integer>> byArc = new LinkedHashMap<>();
    for (int shard : due) {
      byArc.computeIfAbsent(arcEnds.nextSetBit(shard), end -> new ArrayList<>()).add(shard);
    }
    byArc.values().forEach(this::sendInOrder);
  }

  private void sendInOrder(List<Integer> shards) {
    if (!shards.isEmpty()) {
      Heartbeat sent = heartbeat.get();
      catalog
          .heartbeat(shards.get(0), sent)
          .start(
              result -> {
                if (result instanceof Result.Ok<HeartbeatAck> ok) {
                  acknowledged(shards, sent, ok.value());
                } else {
                  failed(shards);
                }
              });
    }
  }

  private void acknowledged(List<Integer> shards, Heartbeat sent, HeartbeatAck ack) {
    int first = shards.get(0);
    int last = Math.max(first, ack.lastShard());
    arcEnds.clear(first, last);
    arcEnds.set(last);
    BitSet known = BitSet.valueOf(ack.known().array());
    BitSet waiting = BitSet.valueOf(ack.waiting().array());
    BitSet lacking = BitSet.valueOf(ack.lacking().array());
    for (int shard = first; shard <= last; shard++) {
      listener.acknowledged(shard, known.get(shard - first), waiting.get(shard - first));
      if (sent.isWaiting()) {
        listener.answered(sent, shard, lacking.get(shard - first));
      }
    }
    sendInOrder(retain(shards, shard -> shard > last));
  }

  /** Halves the rest, so that an unavailable shard does not hide those that follow it. */
  private void failed(List<Integer> shards) {
    int first = shards.get(0);
    List<Integer> rest = retain(shards, shard -> shard > first && listener.hasReport(shard));
    sendInOrder(rest.subList(0, rest.size() / 2));
    sendInOrder(rest.subList(rest.size() / 2, rest.size()));
  }

  private List<Integer> retain(List<Integer> shards, IntPredicate isRetained) {
    shards.forEach(shard -> running.set(shard, isRetained.test(shard)));
    return shards.stream().filter(running::get).toList();
  }
}
