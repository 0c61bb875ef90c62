/** Connects the HTTP gateways of a ring's members with each other. */
@NullMarked
package io.kringle.node.gateways;

import org.jspecify.annotations.NullMarked;
