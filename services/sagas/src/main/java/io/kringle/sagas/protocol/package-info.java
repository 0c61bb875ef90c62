/** The deterministic protocol of sagas: clients, leaders and the workers' side of a step. */
@NullMarked
package io.kringle.sagas.protocol;

import org.jspecify.annotations.NullMarked;
