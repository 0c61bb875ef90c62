/** The data structures of the tree that tells watchers when to poll; see ADR 48. */
@NullMarked
package io.kringle.replication.internal.hints;

import org.jspecify.annotations.NullMarked;
