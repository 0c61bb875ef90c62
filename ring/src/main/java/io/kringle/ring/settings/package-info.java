/** Reads settings from HOCON into the records of the layers. */
@NullMarked
package io.kringle.ring.settings;

import org.jspecify.annotations.NullMarked;
