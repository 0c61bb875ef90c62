/** The rules of a peer in a flooding mesh, as state machines without threads, clocks or sockets. */
@NullMarked
package io.kringle.grpc.mesh;

import org.jspecify.annotations.NullMarked;
