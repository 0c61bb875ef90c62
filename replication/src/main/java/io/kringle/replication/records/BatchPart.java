package io.kringle.replication.records;

import io.kringle.common.Result;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.DataReply;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/** Sends one leader its share of a multi-key read or write, one chunk after the other. */
final class BatchPart {
  /** The maximum number of requests in a chunk. */
  static final int CHUNK = 256;

  private final BatchOperation batch;
  private final Peer leader;
  private final Deque<BatchOperation.Item> left;

  BatchPart(BatchOperation batch, Peer leader, List<BatchOperation.Item> items) {
    this.batch = batch;
    this.leader = leader;
    this.left = new ArrayDeque<>(items);
  }

  /** Sends the next chunk, if any. */
  void next() {
    if (batch.isFull()) {
      takeRest().forEach(batch::rejectTooLarge);
      return;
    }
    List<BatchOperation.Item> chunk = takeChunk();
    if (chunk.isEmpty()) {
      return;
    }
    batch.client.send(leader, message(chunk), batch.deadline, result -> onReply(chunk, result));
  }

  private List<BatchOperation.Item> takeChunk() {
    List<BatchOperation.Item> chunk = new ArrayList<>();
    long bytes = 0;
    while (!left.isEmpty() && chunk.size() < CHUNK) {
      bytes += left.peekFirst().request.bytes();
      if (bytes > ReadReplies.MAX_BYTES && !chunk.isEmpty()) {
        break;
      }
      chunk.add(left.removeFirst());
    }
    return chunk;
  }

  private List<BatchOperation.Item> takeRest() {
    List<BatchOperation.Item> rest = new ArrayList<>(left);
    left.clear();
    return rest;
  }

  private ClientMessage message(List<BatchOperation.Item> chunk) {
    List<String> keys = new ArrayList<>();
    List<RecordMessage.WriteRequest> writes = new ArrayList<>();
    for (BatchOperation.Item item : chunk) {
      item.bornAt(batch.client.applied(item.id));
      if (item.request instanceof RecordMessage.WriteRequest write) {
        writes.add(write);
      } else {
        keys.add(item.request.key());
      }
    }
    return writes.isEmpty() ? new RecordMessage.ReadAll(keys) : new RecordMessage.WriteAll(writes);
  }

  private void onReply(List<BatchOperation.Item> chunk, Result<Message> result) {
    if (result instanceof Result.Ok<Message> ok) {
      if (ok.value() instanceof RecordMessage.ReadAllReply found && found.fits(chunk.size())) {
        found(chunk, found);
      } else if (ok.value() instanceof DataReply.WriteAllReply decided
          && decided.each().size() == chunk.size()) {
        decided(chunk, decided);
      } else if (ok.value() instanceof ClientMessage.NotLeader) {
        missed(chunk);
      } else {
        retryIndividually(chunk, false, Optional.empty());
      }
    } else if (result.denial().isPresent()) {
      // One denied key denies its chunk, but each key has a result of its own.
      retryIndividually(chunk, false, Optional.empty());
    } else {
      retryIndividually(chunk, true, Optional.of(leader.id()));
    }
  }

  private void found(List<BatchOperation.Item> chunk, RecordMessage.ReadAllReply reply) {
    List<BatchOperation.Item> others = new ArrayList<>(chunk);
    for (RecordMessage.ReadAllReply.At at : reply.found()) {
      BatchOperation.Item item = chunk.get(at.position());
      others.remove(item);
      batch.settle(item, Result.ok(at.found()));
    }
    for (int position : reply.locked()) {
      if (others.remove(chunk.get(position))) {
        batch.retryAlone(chunk.get(position), false, Optional.empty());
      }
    }
    if (reply.full()) {
      Collections.reverse(others);
      others.forEach(left::addFirst);
      next();
    } else {
      proceed(others);
    }
  }

  private void decided(List<BatchOperation.Item> chunk, DataReply.WriteAllReply reply) {
    List<BatchOperation.Item> missed = new ArrayList<>();
    for (int i = 0; i < chunk.size(); i++) {
      BatchOperation.Item item = chunk.get(i);
      ClientMessage.MutationReply each = reply.each().get(i);
      switch (each) {
        case DataReply.WriteReply one -> {
          batch.client.leaders.advance(item.id, one.applied());
          batch.settle(item, Result.ok(one));
        }
        case ClientMessage.NotLeader _ -> missed.add(item);
        case ClientMessage.Forgotten one -> {
          batch.client.leaders.advance(item.id, one.applied());
          item.bornAt(one.applied());
          batch.retryAlone(item, false, Optional.empty());
        }
        default -> batch.retryAlone(item, each instanceof ClientMessage.Dropped, Optional.empty());
      }
    }
    proceed(missed);
  }

  /** Retries a failed chunk item by item, and dispatches the unsent items again. */
  private void retryIndividually(
      List<BatchOperation.Item> chunk, boolean maybeAppended, Optional<Id> silent) {
    for (BatchOperation.Item item : chunk) {
      batch.client.leaders.forget(item.id);
      batch.retryAlone(item, maybeAppended, silent);
    }
    missed(List.of());
  }

  private void proceed(List<BatchOperation.Item> missed) {
    if (missed.isEmpty()) {
      next();
    } else {
      missed(missed);
    }
  }

  /** Dispatches all remaining items again, because the cached arcs are stale. */
  private void missed(List<BatchOperation.Item> chunk) {
    List<BatchOperation.Item> all = new ArrayList<>(chunk);
    all.addAll(takeRest());
    batch.redispatch(all);
  }
}
