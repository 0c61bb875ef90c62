/** Decides whether a real or simulated node founds, joins or resumes a ring. */
@NullMarked
package io.kringle.node.entry;

import org.jspecify.annotations.NullMarked;
