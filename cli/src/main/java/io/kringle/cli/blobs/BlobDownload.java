package io.kringle.cli.blobs;

import io.kringle.cli.client.NodeRequest;
import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.Exit;
import java.io.FilterInputStream;
import java.io.IOException;

/**
 * Reads the content of a blob from an HTTP response. A node that cannot finish a response closes
 * the connection, so an early end is a {@link CommandFailure}.
 */
public final class BlobDownload extends FilterInputStream {
  private final String id;
  private final long length;
  private long received;

  BlobDownload(NodeRequest.Download response) {
    super(response.content());
    id = response.headers().firstValue("ETag").orElse("").replace("\"", "");
    length = response.headers().firstValueAsLong("Content-Length").orElse(-1);
    if (length < 0) {
      throw CommandFailure.failed(
          "the response has no Content-Length: is there a proxy that removes it?");
    }
  }

  String id() {
    return id;
  }

  long length() {
    return length;
  }

  @Override
  public int read(byte[] bytes, int offset, int maximum) {
    int count;
    try {
      count = super.read(bytes, offset, maximum);
    } catch (IOException broken) {
      count = -1;
    }
    if (count < 0 && received < length) {
      throw new CommandFailure(
          Exit.UNAVAILABLE,
          ("the download ended after %s of %s bytes: the node has stopped, or cannot fetch the"
                  + " remaining pieces; check 'kringle blob stat', and repeat the command")
              .formatted(received, length));
    }
    received += Math.max(0, count);
    return count;
  }
}
