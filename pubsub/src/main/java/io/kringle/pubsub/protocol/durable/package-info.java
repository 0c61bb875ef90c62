/** Durable subscriptions, each with one holder and a committed offset in its own ledger. */
@NullMarked
package io.kringle.pubsub.protocol.durable;

import org.jspecify.annotations.NullMarked;
