/** The commands of sagas. */
@NullMarked
package io.kringle.cli.sagas;

import org.jspecify.annotations.NullMarked;
