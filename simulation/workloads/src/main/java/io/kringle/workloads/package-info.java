/** Lists the simulated workloads, which lie in one package for each feature. */
@NullMarked
package io.kringle.workloads;

import org.jspecify.annotations.NullMarked;
