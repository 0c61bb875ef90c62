/** Generates load, and measures and prints its rate, latency and processor time. */
@NullMarked
package io.kringle.bench.measure;

import org.jspecify.annotations.NullMarked;
