/**
 * The HTTP gateway, which serves clients in any language through the public Java API of the node.
 * {@code HttpGateway} checks each request and dispatches it to a route of the {@code RouteTable}.
 */
@NullMarked
package io.kringle.http;

import org.jspecify.annotations.NullMarked;
