package io.kringle.blobs.runtime;

import io.kringle.KringleBlobs;
import io.kringle.blobs.BlobsConfig;
import io.kringle.blobs.messages.BlobWireNumbers;
import io.kringle.blobs.protocol.BlobPermissions;
import io.kringle.blobs.protocol.BlobsLayer;
import io.kringle.blobs.runtime.net.SwarmEngine;
import io.kringle.common.settings.SettingsReader;
import io.kringle.node.spi.Feature;
import io.kringle.node.spi.FeatureRuntime;
import io.kringle.node.spi.Layer;
import io.kringle.node.spi.LayerContext;
import io.kringle.node.spi.NodeContext;
import io.kringle.ring.Schema;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Installs blobs in a node. */
public final class BlobsFeature implements Feature {

  @Override
  public int order() {
    return 600;
  }

  @Override
  public void messages(Schema schema) {
    BlobWireNumbers.register(schema);
    BlobPermissions.declare(schema);
  }

  @Override
  public List<Record> settings(SettingsReader reader) {
    return List.of(reader.read("blobs.", BlobsConfig.class));
  }

  @Override
  public List<String> operations() {
    return List.of("blob_put", "blob_get", "blob_manage");
  }

  @Override
  public List<Class<?>> onDemandApis() {
    return List.of(KringleBlobs.class);
  }

  @Override
  public boolean hasFiles(Path dataDirectory) {
    return Files.exists(dataDirectory.resolve(SwarmEngine.DIRECTORY));
  }

  @Override
  public Layer layer(LayerContext context) {
    return new BlobsLayer(context);
  }

  @Override
  public FeatureRuntime runtime(NodeContext context) {
    LiveBlobs blobs = new LiveBlobs(context);
    SwarmEngine.create(context, context.settings().get(BlobsConfig.class), blobs)
        .ifPresent(blobs::use);
    return blobs;
  }
}
