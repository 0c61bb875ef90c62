/**
 * Raft consensus on the log of one arc: elections, log replication, membership changes, splits, and
 * applying committed entries.
 */
@NullMarked
package io.kringle.replication.internal.consensus;

import org.jspecify.annotations.NullMarked;
