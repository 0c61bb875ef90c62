/** Commands that call and serve services. */
@NullMarked
package io.kringle.cli.calls;

import org.jspecify.annotations.NullMarked;
