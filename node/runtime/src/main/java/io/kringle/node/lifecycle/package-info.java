/** The entry, stop and leave of members and clients. */
@NullMarked
package io.kringle.node.lifecycle;

import org.jspecify.annotations.NullMarked;
