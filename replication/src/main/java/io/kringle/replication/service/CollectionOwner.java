package io.kringle.replication.service;

import io.kringle.common.Bytes;
import io.kringle.common.FairShare;
import io.kringle.replication.messages.stored.Receipt;
import java.util.function.Consumer;

/**
 * Stores which access token has last added data to a replicated collection, so that the next leader
 * charges its memory to the same token. The item is a receipt of no session, which lasts until the
 * state is idle.
 */
final class CollectionOwner {
  static final String KEY = Receipt.KEY_PREFIX + "owner";

  private final CollectionView items;
  private final Consumer<String> onChange;
  private String stored;

  /** Reads the owner, and reports it and all of its successors. */
  CollectionOwner(CollectionView items, Consumer<String> onChange) {
    this.items = items;
    this.onChange = onChange;
    stored = read(items);
    onChange.accept(stored);
  }

  static String read(CollectionView items) {
    return items.find(Receipt.class, KEY).map(Receipt::token).orElse(FairShare.ANONYMOUS);
  }

  /** Adds a change of the owner to a batch. Call {@link #accepted} if the batch is accepted. */
  void stage(CollectionView.WriteBatch batch, String token) {
    if (token.equals(stored)) {
      return;
    }
    if (token.equals(FairShare.ANONYMOUS)) {
      batch.remove(KEY);
    } else {
      batch.put(KEY, new Receipt(0, 0, Bytes.EMPTY, token));
    }
  }

  void accepted(String token) {
    stored = token;
    onChange.accept(token);
  }

  /** Removes the item, which must not outlive the data. */
  void remove() {
    CollectionView.WriteBatch batch = items.batch();
    stage(batch, FairShare.ANONYMOUS);
    if (!batch.isEmpty() && items.propose(batch).isEmpty()) {
      accepted(FairShare.ANONYMOUS);
    }
  }
}
