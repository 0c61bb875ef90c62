/** The key-value store on top of replicated records. */
@NullMarked
package io.kringle.store;

import org.jspecify.annotations.NullMarked;
