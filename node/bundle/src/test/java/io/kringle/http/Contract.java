package io.kringle.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.networknt.schema.InputFormat;
import com.networknt.schema.JsonMetaSchema;
import com.networknt.schema.JsonSchema;
import com.networknt.schema.JsonSchemaFactory;
import com.networknt.schema.NonValidationKeyword;
import com.networknt.schema.SpecVersion;
import io.kringle.http.openapi.OpenApi;
import io.kringle.http.route.ProblemException;
import io.kringle.http.route.RequestPath;
import io.kringle.http.route.Route;
import io.kringle.testkit.Await;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodySubscriber;
import java.net.http.HttpResponse.BodySubscribers;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Flow;

/** The OpenAPI contract of one route, checked by an independent validator. */
final class Contract {
  private static final RouteTable ROUTES = new RouteTable(RouteTable.ROUTES);
  private static final ObjectNode DOCUMENT = OpenApi.describe(RouteTable.PROVIDERS);
  private static final Map<JsonNode, JsonSchema> VALIDATORS = new ConcurrentHashMap<>();
  private static final JsonSchemaFactory FACTORY =
      JsonSchemaFactory.getInstance(
          SpecVersion.VersionFlag.V202012,
          factory ->
              factory.metaSchema(
                  JsonMetaSchema.builder(JsonMetaSchema.getV202012())
                      .keyword(new NonValidationKeyword("components"))
                      .build()));

  static {
    // Clients must tolerate new fields, but this version must send none that it does not declare.
    DOCUMENT
        .at("/components/schemas")
        .forEach(schema -> ((ObjectNode) schema).put("additionalProperties", false));
  }

  private final Route route;
  private final JsonNode operation;

  private Contract(Route route) {
    this.route = route;
    operation =
        DOCUMENT
            .path("paths")
            .path(OpenApi.path(route))
            .path(route.method().name().toLowerCase(Locale.ROOT));
  }

  /** Returns empty if the request has no route. */
  static Optional<Contract> of(HttpRequest request) {
    try {
      RequestPath path = RequestPath.parse(request.uri().toString());
      return Optional.of(new Contract(ROUTES.find(HttpMethod.valueOf(request.method()), path)));
    } catch (ProblemException noRoute) {
      return Optional.empty();
    }
  }

  boolean isStream() {
    return route.isStream();
  }

  /** Checks a response, and also its request if the node accepted it. */
  void check(HttpResponse<?> response) {
    Optional<String> body =
        Optional.ofNullable((Object) response.body())
            .map(any -> any instanceof byte[] bytes ? new String(bytes, UTF_8) : any)
            .filter(any -> any instanceof String && !response.request().method().equals("HEAD"))
            .map(String.class::cast);
    checkResponse(response.statusCode(), response.headers(), body);
    if (response.statusCode() < 300) {
      checkRequest(response.request());
    }
  }

  void checkResponse(int status, HttpHeaders headers, Optional<String> body) {
    String what = route.id() + " " + status;
    assertThat(keys(operation.path("responses"))).as("statuses of " + what).contains("" + status);
    JsonNode declared = operation.path("responses").path("" + status);
    if (declared.has("$ref")) {
      declared = DOCUMENT.at(declared.get("$ref").asText().substring(1));
    }
    for (String name : headers.map().keySet()) {
      if (name.matches("(?i)etag|location|retry-after|kringle-.*")) {
        assertThat(keys(declared.path("headers")))
            .as("headers of " + what)
            .anyMatch(name::equalsIgnoreCase, name);
      }
    }
    JsonNode content = declared.path("content");
    Optional<String> type = headers.firstValue("Content-Type").map(text -> text.split(";", -1)[0]);
    if (type.isEmpty()) {
      assertThat(keys(content)).as("media types of the empty " + what).isEmpty();
    } else if (!content.has("*/*")) {
      assertThat(keys(content)).as("media types of " + what).contains(type.get());
      if (type.get().matches("application/(problem\\+)?json") && body.isPresent()) {
        validate(what, content.path(type.get()).path("schema"), body.get());
      }
    }
  }

  void checkEvent(String type, String data) {
    JsonNode events = operation.at("/responses/200/content/text~1event-stream/x-events");
    assertThat(keys(events)).as("events of " + route.id()).contains(type);
    if (events.get(type).has("$ref")) {
      validate(route.id() + " event " + type, events.get(type), data);
    }
  }

  void checkRequest(HttpRequest request) {
    Map<String, List<String>> query = new QueryStringDecoder(request.uri()).parameters();
    for (JsonNode parameter : operation.path("parameters")) {
      String name = parameter.path("name").asText();
      String place = parameter.path("in").asText();
      List<String> values =
          place.equals("header")
              ? request.headers().allValues(name)
              : query.getOrDefault(name, List.of());
      if (parameter.path("required").asBoolean() && !place.equals("path")) {
        assertThat(values).as(route.id() + " requires " + name).isNotEmpty();
      }
      JsonNode schema = parameter.path("schema");
      values.forEach(value -> validate(route.id() + " " + name, schema, asJson(value, schema)));
    }
    JsonNode schema = operation.at("/requestBody/content/application~1json/schema");
    request
        .bodyPublisher()
        .filter(body -> !schema.isMissingNode() && body.contentLength() > 0)
        .ifPresent(body -> validate(route.id() + " request", schema, read(body)));
  }

  private static String asJson(String value, JsonNode schema) {
    return switch (schema.path("type").asText()) {
      case "boolean" -> value.isEmpty() ? "true" : value;
      case "integer", "number" -> value;
      default -> TextNode.valueOf(value).toString();
    };
  }

  private static void validate(String what, JsonNode schema, String json) {
    JsonSchema validator =
        VALIDATORS.computeIfAbsent(
            schema,
            unused ->
                FACTORY.getSchema(
                    ((ObjectNode) schema.deepCopy())
                        .<JsonNode>set("components", DOCUMENT.get("components"))));
    assertThat(validator.validate(json, InputFormat.JSON))
        .as("schema violations of " + what)
        .isEmpty();
  }

  private static List<String> keys(JsonNode object) {
    return object.propertyStream().map(Map.Entry::getKey).toList();
  }

  private static String read(HttpRequest.BodyPublisher body) {
    BodySubscriber<String> text = BodySubscribers.ofString(UTF_8);
    body.subscribe(
        new Flow.Subscriber<ByteBuffer>() {
          @Override
          public void onSubscribe(Flow.Subscription subscription) {
            text.onSubscribe(subscription);
          }

          @Override
          public void onNext(ByteBuffer bytes) {
            text.onNext(List.of(bytes));
          }

          @Override
          public void onError(Throwable failure) {
            text.onError(failure);
          }

          @Override
          public void onComplete() {
            text.onComplete();
          }
        });
    return Await.join(text.getBody().toCompletableFuture());
  }
}
