/** The interfaces that a feature implements, and the services that a node offers to features. */
@NullMarked
package io.kringle.node.spi;

import org.jspecify.annotations.NullMarked;
