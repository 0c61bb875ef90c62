import io.kringle.Kringle;

/** Counts the visits of pages in the ring. */
final class Visits {
  private final Kringle node;

  Visits(Kringle node) {
    this.node = node;
  }

  long visit(String page) {
    return node.store().map("visits", Long.class).increment(page, 1).await();
  }
}
