/** The messages of the routing layer, their wire numbers, and their sequence numbers. */
@NullMarked
package io.kringle.routing.messages;

import org.jspecify.annotations.NullMarked;
