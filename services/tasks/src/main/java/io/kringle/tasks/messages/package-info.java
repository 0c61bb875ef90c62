/** What the nodes of a queue say to each other, and what its item collections hold. */
@NullMarked
package io.kringle.tasks.messages;

import org.jspecify.annotations.NullMarked;
