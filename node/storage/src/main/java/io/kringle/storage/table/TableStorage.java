package io.kringle.storage.table;

import io.kringle.replication.ArcStorage;
import java.util.ArrayList;
import java.util.List;

/** Lays out metadata, logs and records in sorted tables, for the built-in engines. */
public abstract class TableStorage extends TableReader implements ArcStorage {

  @Override
  public final Batch batch() {
    return new ChangeBatch();
  }

  @Override
  public final List<Meta> metas() {
    List<Meta> metas = new ArrayList<>();
    visit(Table.META, Keys.metas(), row -> metas.add(row.meta()));
    return metas;
  }
}
