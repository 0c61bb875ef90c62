/**
 * Lets HTTP clients handle service calls and run tasks: a client receives work on an event stream
 * and posts each result.
 */
@NullMarked
package io.kringle.http.work;

import org.jspecify.annotations.NullMarked;
