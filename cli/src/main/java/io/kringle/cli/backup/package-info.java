/** The commands {@code backup} and {@code restore}, and the format of their files. */
@NullMarked
package io.kringle.cli.backup;

import org.jspecify.annotations.NullMarked;
