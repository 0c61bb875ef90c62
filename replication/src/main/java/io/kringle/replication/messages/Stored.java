package io.kringle.replication.messages;

import io.kringle.ring.Bytes;
import io.kringle.ring.Message;

/** What lies in storage under an id and a key. */
public sealed interface Stored extends Message
    permits StoredState, LedgerHead, LedgerItems, Stored.CollectionItem {
  /** The log entry that touched it last; entries up to that one have had their effect. */
  long index();

  /** An item of an item collection. */
  record CollectionItem(long index, Bytes value) implements Stored {}
}
