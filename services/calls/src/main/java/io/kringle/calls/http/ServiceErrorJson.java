package io.kringle.calls.http;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.kringle.http.model.JsonBytes;
import io.kringle.http.model.ProblemJson;

/**
 * The JSON body of the HTTP response that reports a service's expected error. It is a problem
 * document, extended by the error's code and body.
 */
public record ServiceErrorJson(
    @JsonUnwrapped ProblemJson problem, String code, @JsonUnwrapped JsonBytes content) {}
