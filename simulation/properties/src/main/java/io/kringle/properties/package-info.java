/** Makes property tests repeatable. */
@NullMarked
package io.kringle.properties;

import org.jspecify.annotations.NullMarked;
