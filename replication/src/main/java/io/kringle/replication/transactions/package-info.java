/** Transactions over several records: their messages, coordinator, leader and recovery. */
@NullMarked
package io.kringle.replication.transactions;

import org.jspecify.annotations.NullMarked;
