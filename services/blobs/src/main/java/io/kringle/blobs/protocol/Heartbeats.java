package io.kringle.blobs.protocol;

import io.kringle.blobs.messages.BlobMessage.Heartbeat;
import io.kringle.blobs.messages.BlobMessage.HeartbeatAck;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;

/**
 * Tells the blob catalog periodically that this node still has its copies, with one request for
 * each key range (arc). It learns from the responses where the arcs end.
 */
final class Heartbeats {
  private final CopyReporter owner;

  /** The last shard of each arc, as far as known. */
  private final BitSet arcEnds = new BitSet();

  /** The shards whose heartbeat is in flight, or follows one that is. */
  private final BitSet running = new BitSet();

  Heartbeats(CopyReporter owner) {
    this.owner = owner;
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
      Heartbeat sent = owner.heartbeat();
      owner
          .catalog
          .heartbeat(shards.get(0), sent)
          .start(result ->
              result.ifOkOrElse(ack -> acknowledged(shards, sent, ack), any -> failed(shards)));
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
      owner.acknowledged(shard, known.get(shard - first), waiting.get(shard - first));
      if (sent.isWaiting()) {
        owner.answered(sent, shard, lacking.get(shard - first));
      }
    }
    sendInOrder(retain(shards, shard -> shard > last));
  }

  /** Halves the rest, so that an unavailable shard does not hide those that follow it. */
  private void failed(List<Integer> shards) {
    int first = shards.get(0);
    List<Integer> rest = retain(shards, shard -> shard > first && owner.hasReport(shard));
    sendInOrder(rest.subList(0, rest.size() / 2));
    sendInOrder(rest.subList(rest.size() / 2, rest.size()));
  }

  private List<Integer> retain(List<Integer> shards, IntPredicate isRetained) {
    shards.forEach(shard -> running.set(shard, isRetained.test(shard)));
    return shards.stream().filter(running::get).toList();
  }
}
