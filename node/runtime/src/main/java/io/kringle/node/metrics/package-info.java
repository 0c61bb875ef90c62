/** The meters of a node, and their export. */
@NullMarked
package io.kringle.node.metrics;

import org.jspecify.annotations.NullMarked;
