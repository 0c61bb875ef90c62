/**
 * The backup, the restore and the rebalancing of a ring, as the commands and the simulated operator
 * carry them out. Their methods block. Applications do not need this package.
 */
@NullMarked
package io.kringle.node.operations;

import org.jspecify.annotations.NullMarked;
