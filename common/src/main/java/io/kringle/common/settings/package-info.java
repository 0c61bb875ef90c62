/** Reads settings from HOCON into the records of the layers. */
@NullMarked
package io.kringle.common.settings;

import org.jspecify.annotations.NullMarked;
