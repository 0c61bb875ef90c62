/** The HTTP routes of sagas. */
@NullMarked
package io.kringle.sagas.http;

import org.jspecify.annotations.NullMarked;
