package io.kringle.replication.arcs.leader;

import io.kringle.replication.messages.stored.Stored;
import io.kringle.ring.Id;

/** A stored value with its place. */
public record DecodedRow(Id id, String key, Stored value) {}
