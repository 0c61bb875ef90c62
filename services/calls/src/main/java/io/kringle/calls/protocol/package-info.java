/** The state machines of service calls. */
@NullMarked
package io.kringle.calls.protocol;

import org.jspecify.annotations.NullMarked;
