package io.kringle.replication.messages;

import io.kringle.ring.Bytes;
import io.kringle.ring.Message;

/** A value in the records table: a record, a ledger's head or items, or a collection item. */
public sealed interface Stored extends Message
    permits StoredState, LedgerHead, LedgerItems, Stored.CollectionItem {
  /** Returns the log index of the last change; all entries up to it have taken effect. */
  long index();

  /** An item of an item collection. */
  record CollectionItem(long index, Bytes value) implements Stored {}
}
