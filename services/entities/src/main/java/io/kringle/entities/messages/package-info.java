/** The messages and stored data of entities. */
@NullMarked
package io.kringle.entities.messages;

import org.jspecify.annotations.NullMarked;
