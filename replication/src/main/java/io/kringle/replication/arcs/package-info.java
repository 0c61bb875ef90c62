/**
 * The replicas of one node and their life cycle: creation, merges, disk checks, removal and forced
 * recovery.
 */
@NullMarked
package io.kringle.replication.arcs;

import org.jspecify.annotations.NullMarked;
