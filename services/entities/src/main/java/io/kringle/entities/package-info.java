/** Entities: one actor for each key, optionally with durable state. */
@NullMarked
package io.kringle.entities;

import org.jspecify.annotations.NullMarked;
