package io.kringle.blobs.runtime.disk;

import io.kringle.KringleException;
import io.kringle.blobs.messages.BlobId;
import io.kringle.blobs.messages.Manifest;
import io.kringle.common.io.Logs;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;

/**
 * Finds the blobs of earlier runs in a directory. It deletes only what provably holds no blob: the
 * temporary files of unfinished operations, and side files without data. Any other file that it
 * cannot use is a stray file, which it keeps and logs.
 */
final class BlobScan {
  private static final Logger LOG = Logs.get(BlobScan.class);
  private static final Pattern OF_BLOB = Pattern.compile("([0-9a-f]{64})\\.(data|state|manifest)");
  private static final Pattern OF_OPERATION = Pattern.compile("[0-9a-f-]{36}\\.(tmp|pointer)");

  private BlobScan() {}

  /** Passes the manifest of each blob to {@code load}, and returns the stray files. Blocks. */
  static List<Path> run(List<Path> files, Consumer<Manifest> load) {
    Map<BlobId, List<Path>> blobs = new TreeMap<>();
    List<Path> strays = new ArrayList<>();
    for (Path file : files) {
      String name = String.valueOf(file.getFileName());
      Matcher blob = OF_BLOB.matcher(name);
      if (blob.matches()) {
        blobs.computeIfAbsent(new BlobId(blob.group(1)), id -> new ArrayList<>()).add(file);
      } else if (OF_OPERATION.matcher(name).matches()) {
        deleteUnfinished(file);
      } else {
        LOG.warn("keeping {}, which belongs to no blob; move it elsewhere, or delete it", file);
        strays.add(file);
      }
    }
    blobs.forEach((id, own) -> {
      try {
        recover(id, own, load);
      } catch (KringleException e) {
        LOG.warn(
            "keeping {} until this node gets the blob again, which reuses the intact pieces:"
                + " {}",
            own,
            e.getMessage());
        strays.addAll(own);
      }
    });
    return strays;
  }

  private static void deleteUnfinished(Path file) {
    if (file.toString().endsWith(BlobDirectory.POINTER)) {
      String other = new String(FileIo.readSmall(file), StandardCharsets.UTF_8);
      if (other.endsWith(BlobDirectory.stem(file) + BlobDirectory.TEMPORARY)
          && other.indexOf(0) < 0) {
        LOG.info("deleting {}, which an unfinished get has left", other);
        FileIo.delete(Path.of(other));
      }
    }
    LOG.info("deleting {}, which an unfinished transfer has left", file);
    FileIo.delete(file);
  }

  private static void recover(BlobId id, List<Path> own, Consumer<Manifest> load) {
    Path data = own.get(0).resolveSibling(id + BlobDirectory.DATA);
    Path side = data.resolveSibling(id + BlobDirectory.MANIFEST);
    Optional<Manifest> manifest = decode(id, side);
    if (manifest.isEmpty() && own.contains(data)) {
      // The id is the hash of the manifest, so intact data proves itself.
      manifest = Optional.of(FileIo.manifestOf(data, (at, chunk) -> {}));
      manifest = manifest.filter(rebuilt -> rebuilt.id().equals(id));
      manifest.ifPresent(rebuilt -> LOG.warn("{} was damaged or missing, and is rebuilt", side));
    }
    if (manifest.isPresent()) {
      load.accept(manifest.get());
    } else if (Files.notExists(data) || data.toFile().length() == 0) {
      LOG.info("deleting {}, which hold no data", own);
      own.forEach(FileIo::delete);
    } else {
      throw new KringleException(
          KringleException.Kind.CORRUPT,
          "the manifest is damaged or missing, and the data is damaged or incomplete");
    }
  }

  private static Optional<Manifest> decode(BlobId id, Path file) {
    try {
      return Optional.of(Manifest.decode(id, FileIo.readSmall(file)));
    } catch (IllegalArgumentException damaged) {
      return Optional.empty();
    }
  }
}
