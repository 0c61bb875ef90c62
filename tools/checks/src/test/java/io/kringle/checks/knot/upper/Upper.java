package io.kringle.checks.knot.upper;

import io.kringle.checks.knot.lower.Lower;

/** Is built on another package. */
public record Upper(Lower base) {}
