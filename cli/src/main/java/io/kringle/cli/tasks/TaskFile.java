package io.kringle.cli.tasks;

import static io.kringle.KringleQueue.MAX_TASK_BYTES;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.kringle.cli.load.BulkLoader;
import io.kringle.cli.load.JsonElements;
import io.kringle.cli.load.RowText;
import io.kringle.common.Bytes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;

/** Reads the tasks of a file: its lines, or the objects of a JSON array. */
final class TaskFile {
  private static final int MAX_LEADING_SPACE = 1 << 12;

  private TaskFile() {}

  interface Receiver {
    void accept(long line, Bytes task) throws InterruptedException;
  }

  /** Reads a stream that supports marks. The loader counts what is no task. */
  static void read(InputStream in, BulkLoader loader, Receiver tasks)
      throws IOException, InterruptedException {
    Receiver checked =
        (line, task) -> {
          if (task.size() > MAX_TASK_BYTES) {
            loader.refuse(line, "longer than " + MAX_TASK_BYTES + " bytes");
          } else if (new String(task.array(), ISO_8859_1).isBlank()) {
            loader.skip();
          } else {
            tasks.accept(line, task);
          }
        };
    if (isArrayOfObjects(in)) {
      readArray(in, loader, checked);
    } else {
      long number = 1;
      for (Optional<Bytes> line = next(in); line.isPresent(); line = next(in)) {
        checked.accept(number++, line.get());
      }
    }
  }

  /** An array that ends on its first line, before further lines, is the first of several tasks. */
  private static boolean isArrayOfObjects(InputStream in) throws IOException {
    in.mark(MAX_TASK_BYTES + 3 * MAX_LEADING_SPACE);
    boolean isArray = skipSpace(in) == '[';
    boolean isArrayOfObjects = isArray && skipSpace(in) == '{';
    int last = '{';
    int next = 0;
    for (int i = 0; isArrayOfObjects && i < MAX_TASK_BYTES && next >= 0 && next != '\n'; i++) {
      next = in.read();
      last = next > ' ' ? next : last;
    }
    boolean isOneOfSeveral = next == '\n' && last == ']' && skipSpace(in) == '[';
    in.reset();
    return isArrayOfObjects && !isOneOfSeveral;
  }

  private static int skipSpace(InputStream in) throws IOException {
    int next = ' ';
    for (int i = 0; i < MAX_LEADING_SPACE && Character.isWhitespace(next); i++) {
      next = in.read();
    }
    return next;
  }

  private static void readArray(InputStream in, BulkLoader loader, Receiver tasks)
      throws IOException, InterruptedException {
    JsonElements elements = new JsonElements(RowText.decode(in), MAX_TASK_BYTES);
    for (var next = elements.next(); next.isPresent(); next = elements.next()) {
      JsonElements.Element element = next.get();
      if (element.problem().isPresent() || RowText.hasLoneSurrogate(element.text())) {
        loader.refuse(element.line(), element.problem().orElse("not UTF-8"));
      } else {
        tasks.accept(element.line(), Bytes.utf8(element.text()));
      }
    }
  }

  /** Reads a line without its LF or CRLF. A line that is too long is truncated, but stays so. */
  private static Optional<Bytes> next(InputStream in) throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    int each = in.read();
    if (each < 0) {
      return Optional.empty();
    }
    while (each >= 0 && each != '\n') {
      int following = in.read();
      boolean isTerminator = each == '\r' && following == '\n';
      if (!isTerminator && line.size() <= MAX_TASK_BYTES) {
        line.write(each);
      }
      each = following;
    }
    return Optional.of(Bytes.of(line.toByteArray()));
  }
}
