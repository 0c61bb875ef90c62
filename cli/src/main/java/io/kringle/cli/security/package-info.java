/** Commands that manage ring keys, node keys and access tokens. */
@NullMarked
package io.kringle.cli.security;

import org.jspecify.annotations.NullMarked;
