/**
 * The sorted maps in which replicated services keep their state: their messages, client, leader and
 * state machine.
 */
@NullMarked
package io.kringle.replication.service.collections;

import org.jspecify.annotations.NullMarked;
