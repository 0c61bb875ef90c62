package io.kringle.checks.knot.right;

import io.kringle.checks.knot.left.Left;

/** Of a package that knows another, which knows it. */
public record Right(Left other) {}
