package io.kringle.checks.knot.family;

/** Names its subclass, which names it, in its permits clause and nowhere else. */
public sealed interface Parent permits Child {}
