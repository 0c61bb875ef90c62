package io.kringle.cli.client;

import io.kringle.Headers;
import io.kringle.cli.support.ArgumentChecks;
import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.TerminalEscapes;
import io.kringle.http.model.HttpJson;
import io.kringle.http.route.MessageHeaders;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine.Option;

/** The option that gives headers to a message, and the forms in which commands show headers. */
public final class HeaderOptions {
  /** The variable in which a worker's program finds the headers of its task or request. */
  public static final String VARIABLE = "KRINGLE_HEADERS";

  @Option(
      names = "--header",
      paramLabel = "NAME=VALUE",
      description =
          "A header for the handler, such as a traceparent. May be repeated, up to 4 KiB.")
  private List<String> given = new ArrayList<>();

  public NodeRequest addTo(NodeRequest request) {
    return addTo(request, Optional.empty());
  }

  /** Adds the headers together with an ordering key. */
  public NodeRequest addTo(NodeRequest request, Optional<String> orderingKey) {
    Headers own = given.isEmpty() ? Headers.NONE : parse();
    Headers all =
        orderingKey
            .map(key -> ArgumentChecks.parsed(() -> own.with(Headers.ORDERING_KEY, key)))
            .orElse(own);
    return all.isEmpty()
        ? request
        : request.header(MessageHeaders.FIELD, Optional.of(MessageHeaders.format(all)));
  }

  private Headers parse() {
    if (given.stream()
        .anyMatch(header -> header.isEmpty() || header.contains("\n") || header.contains("\r"))) {
      throw CommandFailure.usage("--header must be NAME=VALUE, without a line break");
    }
    try {
      return Headers.parse(String.join("\n", given));
    } catch (IllegalArgumentException invalid) {
      throw CommandFailure.usage("--header: " + invalid.getMessage());
    }
  }

  /** Returns a line for each header, to follow the other fields of a task or a message. */
  public static String fields(Headers headers) {
    return headers
        .format()
        .lines()
        .map(line -> TerminalEscapes.field("header", line))
        .collect(Collectors.joining());
  }

  /** Returns the value of {@value #VARIABLE}. */
  public static String json(Headers headers) {
    return new String(HttpJson.write(headers), StandardCharsets.UTF_8);
  }
}
