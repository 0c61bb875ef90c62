/**
 * The client and server of operations on records, ledgers and collections. A request goes from its
 * origin to the leader of the key's arc, and is retried until it is answered or times out.
 */
@NullMarked
package io.kringle.replication.internal.operations;

import org.jspecify.annotations.NullMarked;
