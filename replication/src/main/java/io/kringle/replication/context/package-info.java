/**
 * The state that all replicas of one node share: its storage, its journal, and what it knows of its
 * peers.
 */
@NullMarked
package io.kringle.replication.context;

import org.jspecify.annotations.NullMarked;
