/** The HTTP routes of the store: records, scans, batches and watches. */
@NullMarked
package io.kringle.store.http;

import org.jspecify.annotations.NullMarked;
