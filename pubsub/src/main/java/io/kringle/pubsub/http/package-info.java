/** The HTTP routes of topics, dead letters and broadcasts. */
@NullMarked
package io.kringle.pubsub.http;

import org.jspecify.annotations.NullMarked;
