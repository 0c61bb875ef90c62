package io.kringle;

import java.time.Instant;
import java.util.List;

/**
 * Describes a blob, a large immutable file that the ring stores.
 *
 * @param id 64 hexadecimal digits
 * @param length in bytes
 * @param pieces the number of pieces; zero for an empty blob
 * @param copies the number of durable copies that exist on live nodes, as far as the ring knows. In
 *     the result of a put, it is below {@code wantedCopies} only if the ring has fewer members, a
 *     member is down and the put named no number, or an earlier put asked for more
 * @param wantedCopies the number of durable copies that the ring maintains if it has enough nodes
 * @param created when the blob was first stored
 * @param names the names that hold this id, sorted
 */
public record BlobInfo(
    String id,
    long length,
    int pieces,
    int copies,
    int wantedCopies,
    Instant created,
    List<String> names) {

  /** Copies the names. */
  public BlobInfo {
    names = List.copyOf(names);
  }
}
