/** Ledgers, which are append-only logs: their messages, client and leader. */
@NullMarked
package io.kringle.replication.ledgers;

import org.jspecify.annotations.NullMarked;
