/** A Bucket4j backend: token buckets that all nodes of a ring share, in records of the store. */
@NullMarked
package io.kringle.bucket4j;

import org.jspecify.annotations.NullMarked;
