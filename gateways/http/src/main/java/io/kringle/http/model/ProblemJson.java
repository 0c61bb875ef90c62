package io.kringle.http.model;

/** The body of an error response (RFC 9457). */
public record ProblemJson(String type, String title, int status, String detail) {}
