/**
 * Connects an application's Akka actors to a node. This is the only part of the public API that
 * needs Akka, so it is not in {@code kringle-api}.
 */
@NullMarked
package io.kringle.actors;

import org.jspecify.annotations.NullMarked;
