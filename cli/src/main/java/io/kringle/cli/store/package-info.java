/** Commands that read, write, load and watch records. */
@NullMarked
package io.kringle.cli.store;

import org.jspecify.annotations.NullMarked;
