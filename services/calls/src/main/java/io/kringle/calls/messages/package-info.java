/** The messages of service calls. */
@NullMarked
package io.kringle.calls.messages;

import org.jspecify.annotations.NullMarked;
