package io.kringle;

import java.util.List;
import java.util.Optional;

/**
 * One page of the list of blobs.
 *
 * @param blobs the blobs of this page
 * @param next the cursor of the next page, or empty if this page is the last
 */
public record BlobPage(List<BlobInfo> blobs, Optional<String> next) {

  /** Copies the list. */
  public BlobPage {
    blobs = List.copyOf(blobs);
  }
}
