/**
 * The interfaces of replication: records, ledgers and item collections, which a Raft group per arc
 * keeps available through failures. A record is an opaque, versioned value; the layer above gives
 * it meaning.
 */
@NullMarked
package io.kringle.replication;

import org.jspecify.annotations.NullMarked;
