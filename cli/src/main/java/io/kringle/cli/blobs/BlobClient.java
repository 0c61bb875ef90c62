package io.kringle.cli.blobs;

import io.kringle.BlobInfo;
import io.kringle.BlobPage;
import io.kringle.BlobStatus;
import io.kringle.blobs.http.BlobJson;
import io.kringle.blobs.http.BlobPaths;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.client.Pager;
import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.Exit;
import io.kringle.http.model.ProblemJson;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Transfers and lists blobs through a node's HTTP API. Transfers use constant memory, and have no
 * total timeout. The methods block, and report errors as a {@link CommandFailure}.
 */
public final class BlobClient {
  private final NodeClient node;

  public BlobClient(NodeClient node) {
    this.node = node;
  }

  /**
   * Stores the rest of a stream. If reading fails, nothing is stored.
   *
   * @param length in bytes, or zero if unknown
   * @param progress receives the number of bytes sent
   */
  public BlobInfo put(
      InputStream content,
      long length,
      Optional<String> name,
      Optional<Integer> copies,
      LongConsumer progress) {
    return node.post(BlobPaths.BLOBS)
        .param("name", name)
        .param("copies", copies)
        .body(new Upload(content, progress), length)
        .transfer()
        .as(BlobInfo.class);
  }

  /** Starts to read a blob. The caller must close the stream. */
  public BlobDownload open(String blob) throws IOException {
    return new BlobDownload(node.get(BlobPaths.BLOB, blob).download());
  }

  public BlobStatus status(String blob) {
    return node.get(BlobPaths.STATUS, blob).read(BlobStatus.class);
  }

  /** Makes all nodes, or those with a tag, download a blob, and passes on each node's result. */
  public BlobJson.Pushed push(
      String blob, Optional<String> tag, Consumer<BlobJson.Delivery> results) {
    try (var events = node.post(BlobPaths.PUSH, blob).param("tag", tag).stream()) {
      for (var next = events.next(); next.isPresent(); next = events.next()) {
        var event = next.get();
        switch (event.type()) {
          case BlobJson.DELIVERY -> results.accept(event.as(BlobJson.Delivery.class));
          case BlobJson.ERROR -> throw CommandFailure.failed(event.as(ProblemJson.class).detail());
          case BlobJson.DONE -> {
            return event.as(BlobJson.Pushed.class);
          }
          default -> {} // An event of a newer node.
        }
      }
    } catch (IOException broken) {
      // Reported below, like a stream that ends early.
    }
    throw new CommandFailure(
        Exit.UNAVAILABLE,
        "the node at "
            + node.base()
            + " closed the connection during the push; repeat the command");
  }

  /** Passes on the descriptions of all blobs. */
  public void forEach(Consumer<BlobInfo> action) {
    new Pager<>(() -> node.get(BlobPaths.BLOBS), BlobPage.class, BlobPage::next)
        .forEach(page -> page.blobs().forEach(action));
  }

  /** Counts the bytes, and keeps a failure of the source distinct from one of the connection. */
  private static final class Upload extends FilterInputStream {
    private final LongConsumer progress;
    private long sent;

    Upload(InputStream in, LongConsumer progress) {
      super(in);
      this.progress = progress;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) {
      try {
        int count = super.read(bytes, offset, length);
        sent += Math.max(0, count);
        progress.accept(sent);
        return count;
      } catch (IOException | IllegalArgumentException unreadable) {
        throw CommandFailure.failed(
            "the input cannot be read, so nothing was stored: " + unreadable.getMessage());
      }
    }
  }
}
