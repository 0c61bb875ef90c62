package io.kringle.checks.knot.family;

/** The one subclass of its sealed parent. */
public record Child() implements Parent {}
