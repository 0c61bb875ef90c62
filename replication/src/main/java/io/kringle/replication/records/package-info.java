/** Key-value records: their messages, client, leader and state machine. */
@NullMarked
package io.kringle.replication.records;

import org.jspecify.annotations.NullMarked;
