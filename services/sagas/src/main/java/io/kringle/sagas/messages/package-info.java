/** The messages and stored items of sagas. */
@NullMarked
package io.kringle.sagas.messages;

import org.jspecify.annotations.NullMarked;
