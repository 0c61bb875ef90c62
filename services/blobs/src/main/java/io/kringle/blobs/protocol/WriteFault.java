package io.kringle.blobs.protocol;

import io.kringle.Finding;
import io.kringle.KringleException;

/** Words the problem of a disk that cannot store any blob, for health reports and errors. */
public record WriteFault(KringleException cause) {
  private boolean isFull() {
    return cause.kind() == KringleException.Kind.NO_SPACE;
  }

  Finding finding() {
    return isFull() ? Finding.DISK_NEARLY_FULL : Finding.STORAGE_FAILED;
  }

  String describe(String node) {
    return "blobs cannot be written on %s (%s): %s"
        .formatted(
            node,
            cause.getMessage(),
            isFull() ? "free space on its disk" : "repair its disk, or make it writable");
  }

  /** Returns the failure of a put through the node. Its code lets a caller try another node. */
  public KringleException ofPut(String nodeName) {
    String text = describe("the node " + nodeName) + "; until then, put through another node";
    return new KringleException(cause.kind(), finding().tag(text), cause);
  }
}
