/** The health and readiness of members and clients. */
@NullMarked
package io.kringle.node.health;

import org.jspecify.annotations.NullMarked;
