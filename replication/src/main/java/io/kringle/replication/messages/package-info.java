/** The messages, log entries and persistent state of replication, with their wire numbers. */
@NullMarked
package io.kringle.replication.messages;

import org.jspecify.annotations.NullMarked;
