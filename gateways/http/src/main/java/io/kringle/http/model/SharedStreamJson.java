package io.kringle.http.model;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Optional;

/** The JSON documents of a connection that carries many event streams. */
public final class SharedStreamJson {
  private SharedStreamJson() {}

  /** The data of the first event; {@code changes} is the path for {@link StreamChanges}. */
  public record Sharing(String changes) {}

  /** The data of a {@code checkpoint} event, which the client confirms once it has read so far. */
  public record Checkpoint(long number) {}

  /** A request whose changes apply in order. It may be repeated. */
  public record StreamChanges(@JsonProperty(required = true) List<StreamChange> changes) {}

  /**
   * Opens, continues or closes a stream.
   *
   * @param stream a number that the client has chosen, and uses once
   * @param open the path and the query of the request that would open the stream by itself
   * @param lastEventId the header {@code Last-Event-ID} of that request
   * @param checkpoint the latest that the client has read
   */
  public record StreamChange(
      @JsonProperty(required = true) long stream,
      Optional<String> open,
      Optional<String> lastEventId,
      Optional<Long> checkpoint,
      Optional<Boolean> close) {}
}
