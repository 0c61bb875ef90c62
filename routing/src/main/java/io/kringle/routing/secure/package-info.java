/**
 * Secure routing for public rings, where peers may be hostile: a node finds the owner of a key
 * itself, and accepts only signed addresses.
 */
@NullMarked
package io.kringle.routing.secure;

import org.jspecify.annotations.NullMarked;
