package io.kringle.cli.client;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;

/**
 * Reads a listing page by page. Each request after the first has the cursor of the previous page as
 * its parameter {@code after}.
 *
 * @param <P> the JSON record of a page
 */
public final class Pager<P> {
  private final Supplier<NodeRequest> request;
  private final Class<P> type;
  private final Function<P, Optional<String>> next;
  private Function<NodeRequest, NodeResponse> sender = NodeRequest::send;
  private long limit = Long.MAX_VALUE;
  private Optional<Integer> pageSize = Optional.empty();
  private ToIntFunction<P> size = page -> 0;

  /** Receives a page. */
  public interface PageConsumer<P, E extends Exception> {
    void accept(P page) throws E;
  }

  /**
   * Creates a pager.
   *
   * @param request builds a new request for each page
   * @param next returns the cursor that follows a page, or nothing after the last page
   */
  public Pager(Supplier<NodeRequest> request, Class<P> type, Function<P, Optional<String>> next) {
    this.request = request;
    this.type = type;
    this.next = next;
  }

  /** Returns the cursor of a listing that continues after its last item, unless a page is short. */
  public static <T> Optional<String> afterLast(List<T> items, int minSize, Function<T, ?> key) {
    return items.size() < minSize
        ? Optional.empty()
        : Optional.of(key.apply(items.getLast()).toString());
  }

  /** Requests at most {@code total} items, and at most {@code perPage} of them at a time. */
  public Pager<P> limit(long total, int perPage, Function<P, List<?>> items) {
    limit = total;
    pageSize = Optional.of(perPage);
    size = page -> items.apply(page).size();
    return this;
  }

  /** Waits for each page as long as the node is alive. */
  public Pager<P> noTimeout() {
    sender = NodeRequest::transfer;
    return this;
  }

  /** Passes on each page before it requests the next; fails like {@link NodeRequest#send}. */
  public <E extends Exception> void forEach(PageConsumer<P, E> action) throws E {
    Optional<String> cursor = Optional.empty();
    long remaining = limit;
    do {
      NodeRequest each = request.get().param("after", cursor);
      if (pageSize.isPresent()) {
        each.param("limit", Math.min(pageSize.get(), remaining));
      }
      P page = sender.apply(each).as(type);
      action.accept(page);
      remaining -= size.applyAsInt(page);
      cursor = next.apply(page);
    } while (cursor.isPresent() && remaining > 0);
  }
}
