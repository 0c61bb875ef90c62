package io.kringle.http.model;

import com.fasterxml.jackson.annotation.JsonUnwrapped;

/** The problem document for an expected error of a service, extended by its code and body. */
public record ServiceErrorJson(
    @JsonUnwrapped ProblemJson problem, String code, @JsonUnwrapped JsonBytes content) {}
