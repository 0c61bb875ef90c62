package io.kringle.node.config;

import io.kringle.common.settings.SettingsReader;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Names the Maven artifact to add when the settings need more than {@code kringle-client}. */
public final class Artifacts {
  /** The settings below {@code path} exist only with {@code artifact}. */
  private record Group(String path, String artifact) {}

  private static final List<Group> GROUPS =
      List.of(
          new Group("store.rocksdb", "kringle-node"),
          new Group("webrtc", "kringle-webrtc"),
          new Group("grpc", "kringle-grpc"));

  private Artifacts() {}

  static MissingArtifactException missingStorage(boolean hasDataDirectory) {
    String need = hasDataDirectory ? " for its data directory (kringle.data)" : "";
    return new MissingArtifactException(
        "the node is configured as a member, but no storage engine%s is on the class path"
            .formatted(need),
        add("kringle-node")
            + ", or run a client of an existing ring with kringle.client=true"
            + " (Kringle.builder().client()) and kringle.seeds");
  }

  /** Returns the failure of a node that should serve HTTP, and has no gateway. */
  public static MissingArtifactException missingHttp() {
    return new MissingArtifactException(
        "kringle.http is set, but the HTTP gateway is not on the class path",
        add("kringle-http") + ", which kringle-node includes, or leave kringle.http empty");
  }

  /**
   * Explains an unknown setting, if it belongs to a module that is not on the class path.
   *
   * @param name the path below {@code kringle}
   */
  public static Optional<MissingArtifactException> ofSetting(String name) {
    return find(SettingsReader.ROOT + "." + name, path -> (name + ".").startsWith(path + "."));
  }

  /** Like {@link #ofSetting}, for an environment variable. */
  static Optional<MissingArtifactException> ofVariable(String variable) {
    return find(variable, path -> variable.startsWith(SettingsEnvironment.variable(path + ".")));
  }

  private static Optional<MissingArtifactException> find(String given, Predicate<String> isBelow) {
    return GROUPS.stream()
        .filter(group -> isBelow.test(group.path()))
        .filter(group -> !SettingsReader.REFERENCE.hasPath(group.path()))
        .findFirst()
        .map(group ->
            new MissingArtifactException(
                given + " belongs to a module that is not on the class path",
                add(group.artifact()) + ", or remove the setting"));
  }

  private static String add(String artifact) {
    return "add the dependency io.kringle:" + artifact + ":" + Release.VERSION;
  }
}
