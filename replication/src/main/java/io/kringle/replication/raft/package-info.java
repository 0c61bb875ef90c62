/** Raft consensus for one arc: elections, log replication, membership changes and splits. */
@NullMarked
package io.kringle.replication.raft;

import org.jspecify.annotations.NullMarked;
