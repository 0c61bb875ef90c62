/** The commands that call and list entities. */
@NullMarked
package io.kringle.cli.entities;

import org.jspecify.annotations.NullMarked;
