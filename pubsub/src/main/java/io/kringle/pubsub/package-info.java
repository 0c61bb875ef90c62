/**
 * Publish-subscribe over multicast trees: ordered topics, consumer groups, anycast and ring-wide
 * broadcast.
 */
@NullMarked
package io.kringle.pubsub;

import org.jspecify.annotations.NullMarked;
