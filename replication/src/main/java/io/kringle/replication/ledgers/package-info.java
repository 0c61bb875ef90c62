/** Ledgers, which are append-only logs: their messages, client, leader and state machine. */
@NullMarked
package io.kringle.replication.ledgers;

import org.jspecify.annotations.NullMarked;
