/**
 * Turns the results of the comparison with other systems into the charts and tables of the docs.
 */
@NullMarked
package io.kringle.bench.report;

import org.jspecify.annotations.NullMarked;
