/** The log entries and the persistent state of replicas. Messages carry them too. */
@NullMarked
package io.kringle.replication.messages.stored;

import org.jspecify.annotations.NullMarked;
