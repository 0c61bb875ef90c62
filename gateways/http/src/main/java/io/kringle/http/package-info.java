/**
 * The HTTP gateway: records, topics and the ring for clients of any language. It uses the public
 * Java API of the node, as an application does. {@code RouteTable} has all that it answers.
 */
@NullMarked
package io.kringle.http;

import org.jspecify.annotations.NullMarked;
