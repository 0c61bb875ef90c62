/** The messages of replication, and the wire numbers of all its types. */
@NullMarked
package io.kringle.replication.messages;

import org.jspecify.annotations.NullMarked;
