/** Backups and restores: their messages, client and leader. */
@NullMarked
package io.kringle.replication.backup;

import org.jspecify.annotations.NullMarked;
