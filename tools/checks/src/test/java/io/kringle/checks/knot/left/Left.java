package io.kringle.checks.knot.left;

import io.kringle.checks.knot.right.Right;

/** Of a package that knows another, which knows it. */
public record Left(Right other) {}
