package io.kringle.storage;

/** Visits rows in key order, and returns false to stop. */
@FunctionalInterface
interface RowVisitor {
  boolean visit(Row row);
}
