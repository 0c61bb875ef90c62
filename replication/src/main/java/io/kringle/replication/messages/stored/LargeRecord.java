package io.kringle.replication.messages.stored;

import io.kringle.common.Bytes;
import io.kringle.replication.IndexDefinition;
import io.kringle.ring.Added;
import java.util.List;
import java.util.Optional;

/**
 * A key-value record whose large values lie in rows of their own, so that a change of its expiry,
 * fence or intent does not replicate them again, or that is in a secondary index.
 *
 * @param state with empty bytes in place of those values
 * @param valueRow the number of the row with the record's value; 0: none
 * @param stagedRow the same for the value of its intent
 * @param indexEntries see {@link IndexEntries}
 */
public record LargeRecord(
    StoredState state, long valueRow, long stagedRow, @Added List<String> indexEntries)
    implements Stored {
  public LargeRecord {
    indexEntries = List.copyOf(indexEntries);
  }

  /** Only the record can tell which of several entries in one index a query counts. */
  @Override
  public long entriesUntil() {
    for (int i = 1; i < indexEntries.size(); i++) {
      if (indexEntries
          .get(i)
          .regionMatches(0, indexEntries.get(i - 1), 0, IndexDefinition.ID_LENGTH)) {
        return UNCERTAIN;
      }
    }
    return state.intent().isPresent() ? UNCERTAIN : state.expires();
  }

  /** Returns the record in a row, if it has one. Large values are left out. */
  public static Optional<StoredState> stateOf(Stored row) {
    if (row instanceof LargeRecord large) {
      return Optional.of(large.state);
    }
    return row instanceof StoredState small ? Optional.of(small) : Optional.empty();
  }

  /** Returns a record with another value, and another value in its intent. */
  public static StoredState withValues(
      StoredState state, Optional<Bytes> value, Optional<Bytes> staged) {
    return state.with(
        value, state.intent().map(intent -> intent.staging(staged)), state.attachment());
  }

  @Override
  public long index() {
    return state.index();
  }

  @Override
  public boolean isInKeyIndex() {
    return state.isInKeyIndex();
  }

  @Override
  public long indexedUntil() {
    return state.indexedUntil();
  }

  @Override
  public boolean needsSweep() {
    return state.needsSweep();
  }
}
