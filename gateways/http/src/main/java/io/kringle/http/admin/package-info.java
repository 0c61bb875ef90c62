/**
 * The routes that every node serves: ring status, decommissioning, recovery, health, metrics and
 * tokens.
 */
@NullMarked
package io.kringle.http.admin;

import org.jspecify.annotations.NullMarked;
