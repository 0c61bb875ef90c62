/** The HTTP routes that send commands to entities, and list their types. */
@NullMarked
package io.kringle.entities.http;

import org.jspecify.annotations.NullMarked;
