/** Secondary indexes over the JSON values of records (ADR 64). */
@NullMarked
package io.kringle.replication.indexes;

import org.jspecify.annotations.NullMarked;
