/**
 * Types that Kringle's modules share and that applications do not need, such as the interfaces
 * through which a node finds its gateways.
 */
@NullMarked
package io.kringle.spi;

import org.jspecify.annotations.NullMarked;
