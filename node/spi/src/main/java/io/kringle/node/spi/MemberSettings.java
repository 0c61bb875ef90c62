package io.kringle.node.spi;

import io.kringle.Names;
import io.kringle.common.SettingRules;
import io.kringle.ring.Id;
import io.kringle.ring.placement.Zones;
import java.util.List;
import java.util.Optional;

/** The settings {@code name}, {@code tags} and {@code zone}, by which a node describes itself. */
public record MemberSettings(Optional<String> name, List<String> tags, Optional<String> zone) {

  /** The maximum number of tags of a node. */
  public static final int MAX_TAGS = 32;

  private static final int DEFAULT_NAME_LENGTH = 8;

  /** Validates the settings, and sorts the tags. */
  public MemberSettings {
    name.ifPresent(text -> requireWord("name", "must have", text));
    zone.ifPresent(text -> requireWord("zone", "must have", text));
    tags.forEach(tag -> requireWord("tags", "must each have", tag));
    tags = tags.stream().sorted().distinct().toList();
    SettingRules.require(
        tags.size() <= MAX_TAGS, "tags", "must be at most " + MAX_TAGS, tags.size());
  }

  /** Returns whether a text is valid as a name, tag or zone, as in node certificates. */
  public static boolean isWord(String text) {
    return Zones.isName(text);
  }

  /** Returns the name of a node that has no configured name. */
  public static String defaultName(Id id) {
    return id.toString().substring(0, DEFAULT_NAME_LENGTH);
  }

  private static void requireWord(String setting, String verb, String text) {
    SettingRules.require(
        isWord(text),
        setting,
        verb + " 1 to 64 letters, digits or . _ = : -",
        Names.abbreviate(text));
  }
}
