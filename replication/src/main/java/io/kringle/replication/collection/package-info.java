/** Helpers for features that keep their state in item collections. */
@NullMarked
package io.kringle.replication.collection;

import org.jspecify.annotations.NullMarked;
