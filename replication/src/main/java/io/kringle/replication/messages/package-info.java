/**
 * The types that replicas send and store, with their wire numbers: protocol messages, log entries,
 * configurations and persistent state.
 */
@NullMarked
package io.kringle.replication.messages;

import org.jspecify.annotations.NullMarked;
