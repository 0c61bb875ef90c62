/** Entities that are written as behaviors of Akka Typed. */
@NullMarked
package io.kringle.entities.actors;

import org.jspecify.annotations.NullMarked;
