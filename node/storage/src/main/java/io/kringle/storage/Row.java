package io.kringle.storage;

import io.kringle.ring.Bytes;

/** A key with its value, which is fetched only when asked for; valid while it is being visited. */
interface Row {
  Bytes key();

  Bytes value();
}
