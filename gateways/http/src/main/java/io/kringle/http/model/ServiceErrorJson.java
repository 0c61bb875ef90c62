package io.kringle.http.model;

import com.fasterxml.jackson.annotation.JsonUnwrapped;

/**
 * The JSON body of the HTTP response that reports a handler's expected error. It is a problem
 * document, extended by the error's code and body.
 */
public record ServiceErrorJson(
    @JsonUnwrapped ProblemJson problem, String code, @JsonUnwrapped JsonBytes content) {}
