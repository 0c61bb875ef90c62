/** {@code kringle sim overlay}: how lookups fare on a large ring as nodes come and go. */
@NullMarked
package io.kringle.sim.overlay;

import org.jspecify.annotations.NullMarked;
