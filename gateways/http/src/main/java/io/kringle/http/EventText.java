package io.kringle.http;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kringle.CallContext;
import io.kringle.StoreChange;
import io.kringle.TaskContext;
import io.kringle.http.model.Utf8;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Writes server-sent events (HTML standard, section 9.2). */
final class EventText {
  private EventText() {}

  /** A comment, which receivers ignore. It keeps proxies from closing a silent connection. */
  static byte[] heartbeat() {
    return ": still here\n\n".getBytes(StandardCharsets.UTF_8);
  }

  /**
   * A message. If it is not UTF-8, or has a carriage return, its type is {@code binary} and its
   * data is Base64: receivers do not tell one kind of line end from another (section 9.2.6).
   */
  static QueuedEvent message(long sequence, byte[] payload) {
    return payload(id(sequence), "message", "binary", payload);
  }

  /** A message for a member of a group, with the number of its delivery. */
  static QueuedEvent message(long sequence, byte[] payload, int delivery) {
    return payload(id(sequence) + "delivery: " + delivery + "\n", "message", "binary", payload);
  }

  /**
   * An anycast that the stream has accepted; as Base64 its type is {@code binary-anycast}. It has
   * no number, and is not acknowledged.
   */
  static QueuedEvent anycast(byte[] payload) {
    return payload("", "anycast", "binary-anycast", payload);
  }

  /**
   * The first event of a subscription.
   *
   * @param after the number of the message before the first one
   * @param acknowledge the path to acknowledge messages at, if the client does
   */
  static byte[] subscribed(long after, Optional<String> acknowledge) {
    ObjectNode json = Json.object().put("after", after);
    acknowledge.ifPresent(path -> json.put("acknowledge", path));
    return json(id(after), "subscribed", json);
  }

  /** The first event of a member of a group; as above. */
  static byte[] joined(String group, Optional<String> acknowledge) {
    ObjectNode json = Json.object().put("group", group);
    acknowledge.ifPresent(path -> json.put("acknowledge", path));
    return json("", "subscribed", json);
  }

  /** Messages that the topic does not keep any more. */
  static byte[] missed(long from, long count) {
    ObjectNode json = Json.object().put("missed", count).put("from", from);
    return json(id(from + count - 1), "missed", json);
  }

  /** The last event of a subscription that the node has ended. */
  static byte[] ended(String reason) {
    return json("", "ended", Json.object().put("reason", reason));
  }

  /**
   * The first event of a client that answers the requests of a service, or runs tasks.
   *
   * @param answers the path under which it answers them
   */
  static byte[] serving(String answers) {
    return json("", "serving", Json.object().put("answers", answers));
  }

  /**
   * A request that the client is to answer. It is written when the connection takes it.
   *
   * @param until when its caller gives up, by {@link System#nanoTime}
   */
  static QueuedEvent request(long number, byte[] body, CallContext call, long until) {
    return work(
        number,
        "request",
        body,
        () ->
            Json.object()
                .put("key", call.key())
                .put("request", call.id())
                .put("caller", call.caller())
                .put("timeoutMillis", millisTo(until)));
  }

  /** A task that the client is to run; as above. */
  static QueuedEvent task(long number, byte[] body, TaskContext run) {
    return work(
        number,
        "task",
        body,
        () ->
            Json.object()
                .put("task", run.key())
                .put("attempt", run.attempt())
                .put("maxAttempts", run.maxAttempts()));
  }

  /** A request, or an attempt at a task, is over before the client has answered. */
  static QueuedEvent over(long number) {
    return QueuedEvent.of(json(id(number), "over", Json.object()));
  }

  private static long millisTo(long until) {
    return Math.max(1, TimeUnit.NANOSECONDS.toMillis(until - System.nanoTime()));
  }

  private static QueuedEvent work(
      long number, String type, byte[] body, Supplier<ObjectNode> json) {
    Iterable<byte[]> text =
        () -> List.of(json(id(number), type, Json.putValue(json.get(), body))).iterator();
    return QueuedEvent.of(text, body.length);
  }

  private static String id(long sequence) {
    return "id: " + sequence + "\n";
  }

  /** A change of the store. The id of the event is the version of the record. */
  static byte[] change(StoreChange change) {
    if (change instanceof StoreChange.Entry entry) {
      ObjectNode json = Json.object().put("key", entry.key()).put("version", entry.version());
      entry.contentType().ifPresent(type -> json.put("contentType", type));
      entry.value().ifPresent(value -> Json.putValue(json, value));
      return json(
          "id: " + entry.version() + "\n", entry.value().isPresent() ? "put" : "deleted", json);
    }
    return json("", change instanceof StoreChange.Reset ? "reset" : "current", Json.object());
  }

  private static byte[] json(String head, String type, ObjectNode json) {
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    text.writeBytes((head + "event: " + type + "\ndata: ").getBytes(StandardCharsets.UTF_8));
    text.writeBytes(Json.bytes(json));
    text.writeBytes("\n\n".getBytes(StandardCharsets.UTF_8));
    return text.toByteArray();
  }

  private static QueuedEvent payload(String head, String type, String binary, byte[] payload) {
    boolean isText = Utf8.decode(payload).filter(plain -> plain.indexOf('\r') < 0).isPresent();
    String fields = head + "event: " + (isText ? type : binary) + "\n";
    return QueuedEvent.of(
        new PayloadText(fields, payload, isText), fields.length() + payload.length);
  }
}
