/**
 * Watches of keys and prefixes: their messages, client and leader, and the tree that tells watchers
 * when to poll (ADR 48).
 */
@NullMarked
package io.kringle.replication.watches;

import org.jspecify.annotations.NullMarked;
