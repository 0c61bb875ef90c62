/** The HTTP route that starts a flood. */
@NullMarked
package io.kringle.grpc.http;

import org.jspecify.annotations.NullMarked;
