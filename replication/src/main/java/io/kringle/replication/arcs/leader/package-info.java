/**
 * What the leader of an arc does for all kinds of data: it admits writes, confirms reads, scans the
 * stored rows, and chooses the members.
 */
@NullMarked
package io.kringle.replication.arcs.leader;

import org.jspecify.annotations.NullMarked;
