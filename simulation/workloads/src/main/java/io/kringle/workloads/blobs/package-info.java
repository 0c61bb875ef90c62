/** The workload of {@code kringle sim blobs}, which runs the piece exchange on modelled links. */
@NullMarked
package io.kringle.workloads.blobs;

import org.jspecify.annotations.NullMarked;
