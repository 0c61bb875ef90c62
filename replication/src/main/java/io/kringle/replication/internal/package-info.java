/**
 * The state that all parts of a node's replication share: the context, the journal, and the
 * liveness of peers.
 */
@NullMarked
package io.kringle.replication.internal;

import org.jspecify.annotations.NullMarked;
