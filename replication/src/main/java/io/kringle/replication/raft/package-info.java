/**
 * Raft consensus for one arc: elections, log replication, membership changes and splits. A {@link
 * io.kringle.replication.raft.StateMachine} gives the other entries their meaning.
 */
@NullMarked
package io.kringle.replication.raft;

import org.jspecify.annotations.NullMarked;
