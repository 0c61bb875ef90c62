package io.kringle.workloads.blobs;

import io.kringle.BlobInfo;
import io.kringle.BlobOptions;
import io.kringle.BlobPage;
import io.kringle.KringleBlobs;
import io.kringle.blobs.messages.BlobId;
import io.kringle.blobs.messages.CatalogShards;
import io.kringle.blobs.runtime.MemoryEngine;
import io.kringle.blobs.runtime.MemoryEngine.Disk;
import io.kringle.node.NodeStack;
import io.kringle.ring.Id;
import io.kringle.sim.Figure;
import io.kringle.sim.UsedShards;
import io.kringle.sim.fleet.Acknowledged;
import io.kringle.sim.fleet.Application;
import io.kringle.sim.fleet.Driver;
import io.kringle.sim.fleet.RingContext;
import io.kringle.sim.fleet.SimulatedMachine;
import io.kringle.sim.fleet.Volume;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Stores and deletes blobs in a simulation, and looks at the nodes' disks. A put must make the
 * copies that it promises, a blob must always have a copy, and it must have two whenever {@code
 * status} says ok. An update that waits only for readiness must find all copies before each stop.
 * The content of a blob follows from its name.
 */
public final class BlobsDriver implements Driver {
  private static final Figure FIGURE = Figure.total("blobs", "acknowledged blobs");
  private static final int COPIES = 3;
  private static final Duration TRANSFER_TIME = Duration.ofMillis(200);

  /** The oldest blobs stay through all procedures, and the others make room for new ones. */
  private static final int PERMANENT = 6;

  private static final int MAX_BLOBS = 12;

  private static final Duration INTERVAL = Duration.ofMillis(300);

  public static final Provider PROVIDER = new Provider(FIGURE, BlobsDriver::new);

  private final RingContext context;
  private final Acknowledged blobs;
  private final UsedShards shards;
  private final Map<String, String> contents = new HashMap<>();
  private final Map<String, BlobId> ids = new HashMap<>();
  private final Map<Volume, Disk> disks = new LinkedHashMap<>();
  private final List<Application> nodes = new ArrayList<>();

  /** The content in the latest backup, by id. */
  private final Map<String, String> saved = new HashMap<>();

  /** The ids of the files that the new ring has inherited, and must adopt without a put. */
  private final Set<String> inherited = new HashSet<>();

  /** The ids that the restored catalog lists and that have no content yet, once they are known. */
  private Optional<Set<String>> unrestored = Optional.empty();

  private boolean isRestoring;
  private int puts;

  private BlobsDriver(RingContext context) {
    this.context = context;
    blobs = new Acknowledged(context, "blobs cannot be read");
    shards = UsedShards.draw(context, "blobs", CatalogShards.COUNT);
  }

  private String content(String name) {
    return contents.computeIfAbsent(
        name,
        absent ->
            shards.name(name, content -> CatalogShards.of(MemoryEngine.manifest(content).id())));
  }

  private BlobId id(String name) {
    return ids.computeIfAbsent(name, absent -> MemoryEngine.manifest(content(name)).id());
  }

  private Disk disk(Application node) {
    return disks.computeIfAbsent(node.volume(), empty -> new Disk());
  }

  @Override
  public void install(Application node) {
    nodes.add(node);
    MemoryEngine.install(
        node.kringle(),
        disk(node),
        TRANSFER_TIME,
        id ->
            nodes.stream()
                .filter(other ->
                    other.isRunning()
                        && other.kringle().id().equals(id)
                        && context.areConnected(node, other))
                .findFirst()
                .map(this::disk));
  }

  @Override
  public void act(Application node) {
    if (!context.random().chance(0.3)) {
      return;
    }
    List<String> names = blobs.all();
    if (names.size() >= MAX_BLOBS) {
      String name = context.random().pick(names.subList(PERMANENT, names.size()));
      blobs.remove(name);
      context.onSuccess(node.kringle().blobs().delete(name), deleted -> {});
    }
    String name = shards.name("blob-" + ++puts, CatalogShards::of);
    long began = context.now();
    boolean namesCopies = puts % 2 == 0;
    BlobOptions options = BlobOptions.DEFAULT.name(name);
    context.onSuccess(
        node.kringle()
            .blobs()
            .put(Path.of(content(name)), namesCopies ? options.copies(COPIES) : options),
        info -> stored(name, info, began, namesCopies));
  }

  /**
   * The copies on erased disks count, because they may have been erased during the put. So does the
   * copy of a holder that has left after the publication, provided that a majority remains.
   */
  private void stored(String name, BlobInfo info, long beganNanos, boolean namesCopies) {
    long copies = disksWith(disk -> disk.hasDurable(id(name)));
    long published = disksWith(disk -> disk.hasDurableOrLeftWith(id(name)));
    int members = Math.min(context.fleet().fewestMembersSince(beganNanos), fewestKnownMembers());
    // A put reports the copies of its publication, and a holder may leave before the name is set.
    long made = disksWith(disk -> disk.hadDurable(id(name)));
    int all = Math.min(COPIES, members);
    if (copies < Math.min(all, all / 2 + 1)
        || (namesCopies && published < all)
        || made < info.copies()) {
      context.fail(
          "the put of '%s' with %d copies in a ring of %d succeeded with %d, and reported %d"
              .formatted(name, COPIES, members, copies, info.copies()));
    }
    blobs.add(name);
    context.count(FIGURE);
  }

  private long disksWith(Predicate<Disk> copy) {
    return disks.values().stream().filter(copy).count();
  }

  /** A lower bound: whether a leaf can name an absent member depends on when the leaf started. */
  private int fewestKnownMembers() {
    List<SimulatedMachine> members = context.fleet().members();
    return members.stream()
        .filter(member -> member.isUp() && member.isActive())
        .mapToInt(
            member -> (int) members.stream().filter(other -> knows(member.stack(), other)).count())
        .min()
        .orElse(0);
  }

  private static boolean knows(NodeStack node, SimulatedMachine other) {
    Id id = other.self().id();
    return node.ring().self().id().equals(id)
        || node.ring().leafSet().contains(id)
        || node.ring().isFailed(id)
        || node.records().arcs().stream()
            .flatMap(arc -> arc.members().stream())
            .anyMatch(voter -> voter.id().equals(id));
  }

  private long copies(Predicate<Disk> hasCopy) {
    return disks.entrySet().stream()
        .filter(each -> each.getKey().exists() && hasCopy.test(each.getValue()))
        .count();
  }

  private Optional<String> anyWithFewerThan(int copies) {
    return blobs.all().stream()
        .filter(name -> !isRestoring && copies(disk -> disk.has(id(name))) < copies)
        .findFirst();
  }

  /** A put that is in progress may be acknowledged with the copies that it has made so far. */
  @Override
  public boolean mayLose(Volume files) {
    Disk doomed = disks.getOrDefault(files, new Disk());
    return ids.values().stream()
        .filter(doomed::has)
        .allMatch(id -> copies(disk -> disk.hasDurable(id)) > 2);
  }

  @Override
  public void check() {
    anyWithFewerThan(1)
        .map("no disk has a copy of the acknowledged '%s'"::formatted)
        .ifPresent(context::fail);
  }

  @Override
  public void statusIsOk() {
    anyWithFewerThan(2)
        .map("status says ok, but the loss of one node would lose '%s'"::formatted)
        .ifPresent(context::fail);
  }

  /** A newcomer does not wait for a catalog that it cannot hear. */
  @Override
  public void replacementIsReady(long updateNanos) {
    blobs.before(updateNanos).stream()
        .filter(
            name -> !context.isNetworkUnreliable() && copies(disk -> disk.has(id(name))) < COPIES)
        .findFirst()
        .map(
            "the new node is ready, but '%s' lacks a copy that the next stop would have to make"
                ::formatted)
        .ifPresent(context::fail);
  }

  @Override
  public void backUpFiles(long backupNanos) {
    context.complete(node -> unsaved(node, backupNanos));
  }

  private Optional<String> unsaved(Application node, long backupNanos) {
    List<String> missing =
        blobs.before(backupNanos).stream()
            .filter(name -> !saved.containsKey(id(name).hex()))
            .toList();
    missing.forEach(name -> read(node, name, () -> saved.put(id(name).hex(), content(name))));
    return missing.stream().findFirst().map(name -> "'" + name + "' cannot be read");
  }

  private void read(Application node, String name, Runnable done) {
    context.onSuccess(
        node.kringle().blobs().get(name, Path.of(name)),
        info -> {
          if (info.id().equals(id(name).hex())) {
            done.run();
          } else {
            context.fail("the name '%s' holds another blob, %s".formatted(name, info.id()));
          }
        });
  }

  @Override
  public void ringDestroyed(long backupNanos) {
    blobs.keepUntil(backupNanos);
    inherited.clear();
    ids.values().stream()
        .filter(id -> copies(disk -> disk.has(id)) > 0)
        .forEach(id -> inherited.add(id.hex()));
    unrestored = Optional.empty();
    isRestoring = true;
  }

  /** Deletes the blobs that the catalog lists without saved content, as the guide says. */
  @Override
  public void restoreFiles() {
    context.complete(this::unrestored);
  }

  private Optional<String> unrestored(Application node) {
    KringleBlobs api = node.kringle().blobs();
    if (unrestored.isEmpty()) {
      context.onSuccess(api.list("", KringleBlobs.MAX_PAGE_SIZE), this::listed);
      return Optional.of("the blobs cannot be listed");
    }
    Set<String> open = unrestored.get();
    for (String id : List.copyOf(open)) {
      String content = saved.get(id);
      if (content == null) {
        context.onSuccess(api.delete(id), deleted -> open.remove(id));
      } else {
        context.onSuccess(api.put(Path.of(content)), stored -> open.remove(id));
      }
    }
    isRestoring = !open.isEmpty();
    return open.stream().findFirst().map(id -> "the blob " + id + " cannot be stored");
  }

  private void listed(BlobPage page) {
    List<String> listed =
        page.blobs().stream().map(BlobInfo::id).filter(id -> !inherited.contains(id)).toList();
    unrestored = unrestored.or(() -> Optional.of(new LinkedHashSet<>(listed)));
  }

  @Override
  public Duration interval() {
    return INTERVAL;
  }

  @Override
  public void audit() {
    context.complete(this::unaudited);
  }

  private Optional<String> unaudited(Application node) {
    blobs.unconfirmed().forEach(name -> read(node, name, () -> blobs.confirm(name)));
    return blobs.pending();
  }
}
