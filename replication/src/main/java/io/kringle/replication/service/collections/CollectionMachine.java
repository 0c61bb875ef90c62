package io.kringle.replication.service.collections;

import io.kringle.replication.ItemCollections;
import io.kringle.replication.WriteOutcome;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.ClientMessage.NotLeader;
import io.kringle.replication.messages.DataReply;
import io.kringle.replication.messages.stored.Entry;
import io.kringle.replication.messages.stored.StorageKeys;
import io.kringle.replication.messages.stored.Stored;
import io.kringle.replication.raft.AppliedState;
import io.kringle.replication.raft.Effects;
import io.kringle.replication.raft.StateMachine;
import io.kringle.replication.raft.WriteBuffer;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;

/**
 * Applies Raft log entries to replicated sorted maps (collections). The leader has decided them, so
 * this only stores their items.
 */
final class CollectionMachine implements StateMachine {
  private final WriteBuffer buffer;

  CollectionMachine(AppliedState state) {
    this.buffer = state.rows;
  }

  @Override
  public boolean apply(long index, Entry entry, Arc arc, Effects effects) {
    if (entry instanceof Entry.ChangeCollection change) {
      effects.reply(
          index, arc.contains(change.collection()) ? apply(index, change) : NotLeader.UNKNOWN);
      change.puts().forEach(item -> effects.countValue(item.value().size()));
    }
    return true;
  }

  private ClientMessage.Reply apply(long index, Entry.ChangeCollection change) {
    Id collection = change.collection();
    String position = StorageKeys.ofCollectionItem(collection, "");
    for (ItemCollections.Item item : change.puts()) {
      buffer.put(collection, position + item.key(), new Stored.CollectionItem(index, item.value()));
    }
    for (String key : change.removed()) {
      buffer.remove(collection, position + key);
    }
    return new DataReply.WriteReply(new WriteOutcome.Written(index, false), index);
  }
}
