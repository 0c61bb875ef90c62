/** The deterministic protocol of entities: delivery in order, activation and commits. */
@NullMarked
package io.kringle.entities.protocol;

import org.jspecify.annotations.NullMarked;
