/** The messages of topics, consumer groups and broadcasts, and their wire numbers. */
@NullMarked
package io.kringle.pubsub.messages;

import org.jspecify.annotations.NullMarked;
