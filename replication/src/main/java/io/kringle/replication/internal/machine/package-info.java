/** The state machine of an arc: it applies committed entries to records and ledgers. */
@NullMarked
package io.kringle.replication.internal.machine;

import org.jspecify.annotations.NullMarked;
