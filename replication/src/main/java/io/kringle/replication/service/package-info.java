/**
 * The typed layer for features that keep their state in replicated collections. Start with {@link
 * io.kringle.replication.service.ReplicatedService}.
 */
@NullMarked
package io.kringle.replication.service;

import org.jspecify.annotations.NullMarked;
