package io.kringle.http.model;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.kringle.Headers;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The JSON of the events that hand service calls and tasks to an HTTP worker. */
public final class WorkJson {
  private WorkJson() {}

  /** The first event; {@code answers} is the path to which the client posts its results. */
  public record Serving(String answers) {}

  /** A {@code request} event: a service call to handle. */
  public record Call(
      String key,
      String request,
      String caller,
      long timeoutMillis,
      Headers headers,
      @JsonUnwrapped JsonBytes content) {}

  /** A {@code task} event: an attempt to run. */
  public record Attempt(
      String task,
      int attempt,
      int maxAttempts,
      long timeoutMillis,
      Instant enqueued,
      Headers headers,
      @JsonUnwrapped JsonBytes content) {}

  /** The request of {@code POST /v1/work/{stream}}. */
  public record ItemResults(@JsonProperty(required = true) List<ItemResult> results) {}

  /** A result in a batch. Its fields mean what the parameters and the body of a single one do. */
  public record ItemResult(
      @JsonProperty(required = true) long id,
      Optional<String> value,
      Optional<String> base64,
      Optional<Boolean> failed,
      Optional<Boolean> noRetry,
      Optional<Long> retryAfterMillis,
      Optional<String> error,
      Optional<Boolean> returned,
      Optional<Boolean> upto) {}

  /** The response to a batch of results. */
  public record Reported(List<Unaccepted> unaccepted) {}

  /** A result that would not have got 204 as a request of its own. */
  public record Unaccepted(long id, int status, String detail) {}

  /** The data of the event {@code over}, whose id names the call or task. */
  public record Over() {}
}
