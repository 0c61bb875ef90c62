/** Backups and restores: their messages, client, leader and state machine. */
@NullMarked
package io.kringle.replication.backup;

import org.jspecify.annotations.NullMarked;
