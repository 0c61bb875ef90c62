/**
 * The Spring Boot starter, which runs a node as a bean. Applications inject {@link
 * io.kringle.Kringle} and implement {@link io.kringle.spring.KringleHandlers}.
 */
@NullMarked
package io.kringle.spring;

import org.jspecify.annotations.NullMarked;
