/** The layout of replicas in sorted tables, which the built-in storage engines share. */
@NullMarked
package io.kringle.storage.table;

import org.jspecify.annotations.NullMarked;
