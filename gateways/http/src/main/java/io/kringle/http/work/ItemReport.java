package io.kringle.http.work;

import static io.kringle.http.route.ProblemException.badRequest;

import io.kringle.NonRetryableException;
import io.kringle.RetryAfterException;
import io.kringle.ServiceException;
import io.kringle.TaskOptions;
import io.kringle.UnfinishedException;
import io.kringle.common.Ranges;
import io.kringle.http.model.Utf8;
import io.kringle.http.model.WorkJson;
import io.kringle.http.route.Parameters;
import io.kringle.http.route.ProblemException;
import io.kringle.http.route.RequestJson;
import io.kringle.spi.ClientFailureException;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What a client reports about one item of its stream.
 *
 * @param number the id of the item's event
 * @param body the result, the reason of a failure, or the body of an error
 */
// Justification: a report is applied once, and never compared.
@SuppressWarnings("ArrayRecordComponent")
public record ItemReport(
    long number,
    boolean isFailed,
    boolean isFinal,
    Optional<Duration> retryAfter,
    Optional<String> error,
    boolean isReturned,
    boolean isCumulative,
    byte[] body) {

  private static final int MAX_REASON_LENGTH = 16 << 10;

  /** Rejects contradictions with 400. */
  public ItemReport {
    if ((isFinal || retryAfter.isPresent()) && !isFailed) {
      throw badRequest(
          "the parameters 'no-retry' and 'retry-after' require the parameter 'failed'");
    }
    if (isFinal && retryAfter.isPresent()) {
      throw badRequest("specify no-retry or retry-after, but not both");
    }
    if (Stream.of(isFailed, error.isPresent(), isReturned, isCumulative).filter(is -> is).count()
        > 1) {
      throw badRequest(
          "the parameters 'failed', 'error', 'returned' and 'upto' cannot be combined");
    }
    error.ifPresent(
        code -> ProblemException.validated(() -> new ServiceException(code, new byte[0])));
  }

  static ItemReport of(String item, Parameters query, byte[] body) {
    return new ItemReport(
        Parameters.number("the item number", item, 1),
        query.flag("failed"),
        query.flag("no-retry"),
        query.duration("retry-after", Duration.ZERO, TaskOptions.MAX_DURATION),
        query.text("error"),
        query.flag("returned"),
        query.flag("upto"),
        body);
  }

  static ItemReport of(WorkJson.ItemResult json) {
    String item = "the result of item " + json.id();
    Optional<Duration> delay = json.retryAfterMillis().map(Duration::ofMillis);
    if (delay
        .filter(d -> d.isNegative() || d.compareTo(TaskOptions.MAX_DURATION) > 0)
        .isPresent()) {
      throw badRequest(item + " has a retryAfterMillis that is out of range");
    }
    return new ItemReport(
        json.id(),
        json.failed().orElse(false),
        json.noRetry().orElse(false),
        delay,
        json.error(),
        json.returned().orElse(false),
        json.upto().orElse(false),
        json.value().or(json::base64).isEmpty()
            ? new byte[0]
            : RequestJson.bytes(item, json.value(), json.base64()));
  }

  /** Returns what a handler in Java would have thrown; empty for a success. */
  public Optional<RuntimeException> failure() {
    if (error.isPresent()) {
      return Optional.of(new ServiceException(error.get(), body));
    } else if (isReturned) {
      return Optional.of(
          UnfinishedException.notStarted(
              "the worker connected over HTTP declined the call or task"));
    } else if (!isFailed) {
      return Optional.empty();
    }
    String reason =
        Utf8.decode(body)
            .map(text -> Ranges.cut(text, MAX_REASON_LENGTH))
            .orElse("the worker connected over HTTP reported a failure");
    if (retryAfter.isPresent()) {
      return Optional.of(new RetryAfterException(reason, retryAfter.get()));
    }
    return Optional.of(
        isFinal ? new NonRetryableException(reason) : new ClientFailureException(reason));
  }

  /** Rejects the request with 400 if it has a parameter that only other kinds of work take. */
  public static void refuseIf(boolean isMisplaced, String parameter, String kinds) {
    if (isMisplaced) {
      throw badRequest("the parameter '" + parameter + "' applies to " + kinds + " only");
    }
  }
}
