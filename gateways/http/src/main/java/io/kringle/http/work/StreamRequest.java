package io.kringle.http.work;

import static io.kringle.http.route.ProblemException.badRequest;

import io.kringle.http.route.ContentType;
import io.kringle.http.server.Response;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/**
 * A request about an event stream, in the form in which any node can pass it to the stream's.
 *
 * @param token the id of the token that the receiving node has verified
 * @param item the number of an item; empty if the request is about the whole stream
 * @param uri has the parameters
 */
// Justification: a request is handled once, and never compared.
@SuppressWarnings("ArrayRecordComponent")
record StreamRequest(
    Action action, String stream, String token, String item, String uri, byte[] body) {
  enum Action {
    REPORT,
    REPORT_ALL,
    /** Says that the receiving node has rejected a result for its size. */
    REPORT_TOO_LARGE,
    HEARTBEAT,
    CLOSE,
    /** Changes the streams that a shared stream carries. */
    CHANGE
  }

  byte[] encode() {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream(body.length + 256);
    try (DataOutputStream out = new DataOutputStream(bytes)) {
      for (String text : List.of(action.name(), stream, token, item, uri)) {
        out.writeUTF(text);
      }
      out.write(body);
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
    return bytes.toByteArray();
  }

  static StreamRequest decode(byte[] bytes) {
    try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes))) {
      return new StreamRequest(
          Action.valueOf(in.readUTF()),
          in.readUTF(),
          in.readUTF(),
          in.readUTF(),
          in.readUTF(),
          in.readAllBytes());
    } catch (IOException | IllegalArgumentException malformed) {
      throw badRequest("the node that has the stream does not know this request");
    }
  }

  /** Encodes a response that has no headers of its own. */
  static byte[] encode(Response response) {
    return ByteBuffer.allocate(Short.BYTES + response.body().length)
        .putShort((short) response.status())
        .put(response.body())
        .array();
  }

  static Response decodeResponse(byte[] bytes) {
    int status = ByteBuffer.wrap(bytes).getShort();
    return bytes.length == Short.BYTES
        ? Response.of(status)
        : Response.of(
            status,
            status == 200 ? ContentType.JSON : ContentType.PROBLEM,
            Arrays.copyOfRange(bytes, Short.BYTES, bytes.length));
  }
}
