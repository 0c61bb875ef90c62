package io.kringle.storage;

import io.kringle.common.Bytes;

/** A key and its lazily fetched value in a table scan. Valid only while it is being visited. */
interface Row {
  Bytes key();

  Bytes value();
}
