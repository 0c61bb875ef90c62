/** A Spring Boot web shop whose instances form a ring. */
@NullMarked
package io.kringle.samples.shop;

import org.jspecify.annotations.NullMarked;
