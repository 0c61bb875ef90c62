/** The permissions of an access token, which front ends and protocols both enforce. */
@NullMarked
package io.kringle.common.access;

import org.jspecify.annotations.NullMarked;
