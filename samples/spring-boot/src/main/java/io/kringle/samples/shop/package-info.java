/** A Spring Boot web shop whose instances are clients of a ring. */
@NullMarked
package io.kringle.samples.shop;

import org.jspecify.annotations.NullMarked;
