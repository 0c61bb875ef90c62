/** Bulk loading in concurrent batches, for records and for tasks. */
@NullMarked
package io.kringle.cli.load;

import org.jspecify.annotations.NullMarked;
