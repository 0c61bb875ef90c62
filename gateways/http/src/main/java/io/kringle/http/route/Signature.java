package io.kringle.http.route;

import io.kringle.http.model.Parameter;
import java.util.List;
import java.util.Map;

/**
 * The types of everything that an HTTP endpoint receives and sends.
 *
 * @param variables the variables of the path that are not text
 * @param responses the formats of each status; an error without an entry is a problem document
 * @param events the format of the data of each event type, if the route is an event stream
 */
public record Signature(
    List<Parameter> variables,
    List<Parameter> query,
    List<Parameter> headers,
    Body request,
    Map<Integer, List<Body>> responses,
    List<String> responseHeaders,
    Map<String, Body> events) {}
