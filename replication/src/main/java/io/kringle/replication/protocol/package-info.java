/**
 * The entry point of replication: a node creates one {@link
 * io.kringle.replication.protocol.Replication}, and passes it the messages that it receives.
 */
@NullMarked
package io.kringle.replication.protocol;

import org.jspecify.annotations.NullMarked;
