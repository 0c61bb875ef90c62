/** The prefix routing table: choice of the next hop, proximity measurement, and table repair. */
@NullMarked
package io.kringle.routing.table;

import org.jspecify.annotations.NullMarked;
