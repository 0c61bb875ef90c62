/** Runs the mesh on a real node: the gRPC server, its connections to neighbours, and the topic. */
@NullMarked
package io.kringle.grpc.runtime;

import org.jspecify.annotations.NullMarked;
