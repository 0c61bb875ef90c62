/** The Java API and the settings of the gateway to a flooding mesh over gRPC. */
@NullMarked
package io.kringle.grpc;

import org.jspecify.annotations.NullMarked;
