/** The tests that every storage engine must pass. */
@NullMarked
package io.kringle.storage.contract;

import org.jspecify.annotations.NullMarked;
