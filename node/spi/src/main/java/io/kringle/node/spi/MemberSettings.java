package io.kringle.node.spi;

import io.kringle.Names;
import io.kringle.ring.Id;
import io.kringle.ring.SettingRules;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** The settings {@code kringle.name} and {@code kringle.tags}, by which a node describes itself. */
public record MemberSettings(Optional<String> name, List<String> tags) {

  /** The maximum number of tags of a node. */
  public static final int MAX_TAGS = 32;

  /** The same form as names and tags in node certificates; safe in logs, terminals and URLs. */
  private static final Pattern WORD = Pattern.compile("[A-Za-z0-9._=:-]{1,64}");

  private static final int DEFAULT_NAME_LENGTH = 8;

  /** Validates the settings, and sorts the tags. */
  public MemberSettings {
    name.ifPresent(text -> requireWord("name", "must have", text));
    tags.forEach(tag -> requireWord("tags", "must each have", tag));
    tags = tags.stream().sorted().distinct().toList();
    SettingRules.require(
        tags.size() <= MAX_TAGS, "tags", "must be at most " + MAX_TAGS, tags.size());
  }

  /** Returns whether a text is valid as a name or tag. */
  public static boolean isWord(String text) {
    return WORD.matcher(text).matches();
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
