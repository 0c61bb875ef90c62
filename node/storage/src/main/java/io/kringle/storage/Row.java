package io.kringle.storage;

import io.kringle.ring.Bytes;

/** A key with a lazily fetched value. Valid only while it is being visited. */
interface Row {
  Bytes key();

  Bytes value();
}
