package io.kringle.http.stream;

import io.kringle.http.model.HttpJson;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * A server-sent event (HTML standard, section 9.2) that waits for the client of a stream.
 *
 * @param text one or more chunks, each encoded when the connection is ready for it
 * @param content the array from which the text is made, which other events may share
 * @param sent completes when the connection has sent the last chunk
 */
// Justification: the content is shared on purpose, and compared by identity.
@SuppressWarnings("ArrayRecordComponent")
public record QueuedEvent(Iterable<byte[]> text, byte[] content, CompletableFuture<Void> sent) {
  /** The approximate size of the fields other than the data. */
  private static final int OVERHEAD = 32;

  /** Returns the approximate memory that the event retains, in bytes. */
  public int size() {
    return OVERHEAD + content.length;
  }

  public static QueuedEvent of(byte[] text) {
    return new QueuedEvent(List.of(text), text, new CompletableFuture<>());
  }

  /** Creates an event with JSON data that is encoded only when the connection is ready for it. */
  public static QueuedEvent lazy(long id, String type, Supplier<?> data, byte[] content) {
    return new QueuedEvent(
        () -> List.of(json(id, type, data.get())).iterator(), content, new CompletableFuture<>());
  }

  /**
   * Creates an event whose data is a payload. A payload that is not UTF-8 is sent in Base64 as
   * {@code binaryType}. So is one with a carriage return, since receivers normalize line ends
   * (section 9.2.6).
   *
   * @param head the preceding fields, each with its line end
   */
  public static QueuedEvent payload(
      Supplier<String> head, String type, String binaryType, byte[] payload) {
    return new QueuedEvent(
        () -> {
          boolean isText = PayloadText.isText(payload);
          String fields = head.get() + "event: " + (isText ? type : binaryType) + "\n";
          return new PayloadText(fields, payload, isText);
        },
        payload,
        new CompletableFuture<>());
  }

  public static byte[] json(String type, Object data) {
    return encode("event: " + type, data);
  }

  public static byte[] json(long id, String type, Object data) {
    return encode("id: " + id + "\nevent: " + type, data);
  }

  /** Encodes an event whose id is text; an empty one is left out. */
  public static byte[] json(String id, String type, Object data) {
    return id.isEmpty() ? json(type, data) : encode("id: " + id + "\nevent: " + type, data);
  }

  private static byte[] encode(String head, Object data) {
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    text.writeBytes((head + "\ndata: ").getBytes(StandardCharsets.UTF_8));
    text.writeBytes(HttpJson.write(data));
    text.writeBytes("\n\n".getBytes(StandardCharsets.UTF_8));
    return text.toByteArray();
  }
}
