package io.kringle.codec;

/** Writes and reads the components of one type of record. */
interface RecordSerializer {
  void write(WireOutput out, Record value);

  Record read(WireInput in);
}
