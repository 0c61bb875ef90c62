package io.kringle.storage;

/** Is shown rows in order of their keys. */
@FunctionalInterface
interface RowVisitor {
  /** Looks at a row; returns whether the next one is to be shown. */
  boolean visit(Row row);
}
