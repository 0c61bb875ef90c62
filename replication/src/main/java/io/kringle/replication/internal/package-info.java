/** The shared state of a node's replication: its context, journal and peer liveness. */
@NullMarked
package io.kringle.replication.internal;

import org.jspecify.annotations.NullMarked;
