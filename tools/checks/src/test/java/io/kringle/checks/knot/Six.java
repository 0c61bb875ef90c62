package io.kringle.checks.knot;

/** One of six classes in a ring, one more than may be. */
record Six(One next) {}
