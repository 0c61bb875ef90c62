/** The settings of a node: their sources, precedence and validation. */
@NullMarked
package io.kringle.node.config;

import org.jspecify.annotations.NullMarked;
