package io.kringle.entities.protocol;

import java.util.List;
import java.util.Optional;

/** The types of entities that the application has registered. They outlive a node's restart. */
public interface TypeRegistry {
  Optional<HostedType> find(String type);

  /** Returns the names of the types, sorted. */
  List<String> names();

  /** Returns those names, and those of the latest types that were activated for other hosts. */
  List<String> served();

  /** Counts an activation. */
  void activated(String type);

  /** Returns the number of activations since the type was first served. */
  long activations(String type);
}
