package io.kringle.http.openapi;

import static io.kringle.http.model.HttpJson.MAPPER;

import io.kringle.http.model.Parameter;
import io.kringle.http.model.ProblemJson;
import io.kringle.http.openapi.JsonSchemas.Use;
import io.kringle.http.route.Body;
import io.kringle.http.route.PathTemplate;
import io.kringle.http.route.Route;
import io.kringle.http.route.RouteProvider;
import io.kringle.http.route.Signature;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Describes HTTP routes as an OpenAPI 3.1 document. */
public final class OpenApi {
  private static final Body PROBLEM = Body.problem(ProblemJson.class);
  private static final String DESCRIPTION =
      "Any node serves any record, topic or queue. Every GET except an event stream also supports"
          + " HEAD. For an event stream, the OpenAPI extension x-events describes the data of each"
          + " event type.";
  private static final String SECURITY =
      "The access token needs one of the roles that the operation lists; admin includes all roles."
          + " By default, a node that listens on a loopback address requires no token.";

  private final JsonSchemas schemas = new JsonSchemas();
  private final ObjectNode document = MAPPER.createObjectNode();

  private OpenApi() {}

  /**
   * Returns the document for the routes of the providers.
   *
   * @throws IllegalArgumentException if a route has a type without a JSON Schema
   */
  public static ObjectNode describe(List<RouteProvider> providers) {
    return new OpenApi().build(providers);
  }

  private ObjectNode build(List<RouteProvider> providers) {
    document.put("openapi", "3.1.0");
    document
        .putObject("info")
        .put("title", "Kringle")
        .put("version", "1")
        .put("description", DESCRIPTION);
    document.putArray("servers").addObject().put("url", "/");
    ArrayNode tags = document.putArray("tags");
    providers.stream()
        .map(RouteProvider::tag)
        .distinct()
        .forEach(tag -> tags.addObject().put("name", tag));
    document.putObject("paths");
    for (RouteProvider provider : providers) {
      provider.routes().forEach(route -> addOperation(route, provider.tag()));
    }
    document.withObject("/components").set("schemas", MAPPER.valueToTree(schemas.components()));
    document
        .withObject("/components/securitySchemes/bearer")
        .put("type", "http")
        .put("scheme", "bearer")
        .put("description", SECURITY);
    return document;
  }

  /** Returns the key of a route in {@code paths}. OpenAPI has no variable of several segments. */
  public static String path(Route route) {
    return route.path().toString().replace(PathTemplate.REST, "}");
  }

  private void addOperation(Route route, String tag) {
    ObjectNode operation =
        document
            .withObjectProperty("paths")
            .withObjectProperty(path(route))
            .putObject(route.method().name().toLowerCase(Locale.ROOT))
            .put("operationId", route.id())
            .put("summary", summary(route.description()));
    operation.putArray("tags").add(tag);
    ArrayNode security = operation.putArray("security");
    route
        .permission()
        .roles()
        .forEach(role -> security.addObject().putArray("bearer").add(role.toString()));

    Signature signature = route.signature();
    route.path().segments().stream()
        .filter(PathTemplate::isVariable)
        .forEach(segment -> addVariable(operation, segment, signature));
    signature.query().forEach(parameter -> addParameter(operation, "query", parameter));
    signature.headers().forEach(parameter -> addParameter(operation, "header", parameter));

    Body request = signature.request();
    if (!request.equals(Body.NONE)) {
      // Generated clients send the media type as it is, so it must not be a range.
      String type = request.equals(Body.BYTES) ? "application/octet-stream" : request.mediaType();
      operation
          .withObject("/requestBody/content")
          .putObject(type)
          .set("schema", schema(request, Use.REQUEST));
    }

    Set<Integer> statuses = new TreeSet<>(route.statuses());
    statuses.addAll(Route.COMMON_STATUSES);
    ObjectNode responses = operation.putObject("responses");
    statuses.forEach(status -> responses.set(String.valueOf(status), response(route, status)));
  }

  /** Turns a line of the table of routes into a sentence without Markdown links. */
  private static String summary(String description) {
    String plain = description.replaceAll("\\[([^]]*)]\\([^)]*\\)", "$1");
    return plain.substring(0, 1).toUpperCase(Locale.ROOT) + plain.substring(1);
  }

  private static void addVariable(ObjectNode operation, String segment, Signature signature) {
    String name = segment.replaceAll("[{}.]", "");
    Parameter variable =
        signature.variables().stream()
            .filter(typed -> typed.name().equals(name))
            .findFirst()
            .orElse(Parameter.text(name));
    ObjectNode parameter = addParameter(operation, "path", variable.required());
    if (PathTemplate.isRest(segment)) {
      parameter.put("description", "May contain slashes, either literally or encoded as %2F.");
    }
  }

  private static ObjectNode addParameter(ObjectNode operation, String place, Parameter parameter) {
    return operation
        .withArrayProperty("parameters")
        .addObject()
        .put("name", parameter.name())
        .put("in", place)
        .put("required", parameter.isRequired())
        .set("schema", JsonSchemas.of(parameter));
  }

  private ObjectNode response(Route route, int status) {
    Signature signature = route.signature();
    List<Body> bodies = new ArrayList<>(signature.responses().getOrDefault(status, List.of()));
    boolean isCommon = Route.COMMON_STATUSES.contains(status);
    boolean isShared = isCommon && bodies.isEmpty();
    boolean hasProblem =
        bodies.stream().anyMatch(body -> body.mediaType().equals(PROBLEM.mediaType()));
    if ((isCommon && !hasProblem) || (status >= 400 && bodies.isEmpty())) {
      bodies.add(PROBLEM);
    }
    bodies.remove(Body.NONE);

    String reason = HttpResponseStatus.valueOf(status).reasonPhrase();
    ObjectNode response = MAPPER.createObjectNode().put("description", reason);
    List<String> headers = isCommon ? List.of() : signature.responseHeaders();
    for (String name : status == 429 || status == 503 ? List.of("Retry-After") : headers) {
      response.withObject("/headers").putObject(name).set("schema", JsonSchemas.type("string"));
    }
    for (Body body : bodies) {
      ObjectNode content = response.withObject("/content").putObject(body.mediaType());
      ObjectNode schema = schema(body, Use.RESPONSE);
      if (body.json().isPresent() && bodies.contains(Body.BYTES)) {
        // The application's bytes may be JSON too, and the most specific media type applies.
        content.putObject("schema").putArray("anyOf").add(schema).addObject();
      } else {
        content.set("schema", schema);
      }
      if (body.equals(Body.EVENTS)) {
        ObjectNode events = content.putObject("x-events");
        signature.events().forEach((type, data) -> events.set(type, schema(data, Use.RESPONSE)));
      }
    }
    if (!isShared) {
      return response;
    }
    String name = reason.replaceAll("[^A-Za-z]", "");
    document.withObject("/components/responses").set(name, response);
    return MAPPER.createObjectNode().put("$ref", "#/components/responses/" + name);
  }

  private ObjectNode schema(Body body, Use use) {
    if (body.json().isPresent()) {
      return schemas.of(body.json().get(), use);
    }
    ObjectNode string = JsonSchemas.type("string");
    return body.mediaType().startsWith("text/") ? string : string.put("format", "binary");
  }
}
