/**
 * Snapshot transfers to members that cannot catch up from the log, and the audits that find and
 * repair a divergent replica.
 */
@NullMarked
package io.kringle.replication.internal.transfer;

import org.jspecify.annotations.NullMarked;
