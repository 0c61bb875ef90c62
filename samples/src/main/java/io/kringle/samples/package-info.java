/** Small, complete programs to copy from. Each shows one use of Kringle. */
@NullMarked
package io.kringle.samples;

import org.jspecify.annotations.NullMarked;
