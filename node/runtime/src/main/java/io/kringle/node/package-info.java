/**
 * The runtime of a node: it puts the protocol layers together, hosts them in an actor, and serves
 * the Java API. It also has the configuration, the data directory, the metrics and the log of
 * events.
 */
@NullMarked
package io.kringle.node;

import org.jspecify.annotations.NullMarked;
