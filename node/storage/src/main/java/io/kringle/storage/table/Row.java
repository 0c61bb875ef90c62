package io.kringle.storage.table;

import io.kringle.common.Bytes;
import io.kringle.replication.ArcStorage;

/** A key and its lazily fetched value in a table scan. Valid only while it is being visited. */
public interface Row {
  Bytes key();

  Bytes value();

  /** Returns a row of the metadata table as such. */
  default ArcStorage.Meta meta() {
    return new ArcStorage.Meta(Keys.arcOf(key()), value());
  }
}
