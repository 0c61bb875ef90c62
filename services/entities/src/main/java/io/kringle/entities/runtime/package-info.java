/** The Java API of entities, and the adapters to the code of applications. */
@NullMarked
package io.kringle.entities.runtime;

import org.jspecify.annotations.NullMarked;
