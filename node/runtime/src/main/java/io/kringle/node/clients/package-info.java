/** The reports in which clients describe themselves and their operations, and their listing. */
@NullMarked
package io.kringle.node.clients;

import org.jspecify.annotations.NullMarked;
