/**
 * The sorted maps in which replicated services keep their state: their messages, client and leader.
 */
@NullMarked
package io.kringle.replication.service.collections;

import org.jspecify.annotations.NullMarked;
