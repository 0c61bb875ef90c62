/** Snapshot transfers, and the audits that find and repair a divergent replica. */
@NullMarked
package io.kringle.replication.arcs.transfer;

import org.jspecify.annotations.NullMarked;
