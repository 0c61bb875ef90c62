package io.kringle.grpc;

import com.typesafe.config.ConfigFactory;
import io.kringle.common.settings.SettingsReader;

/** Reads gateway settings for tests. */
public final class Settings {
  private Settings() {}

  /** Returns the defaults with the given changes, in HOCON. */
  public static GrpcSettings of(String changes) {
    String text = "grpc { listen = \"127.0.0.1:0\"\n" + changes + " }";
    return new SettingsReader(
            ConfigFactory.parseString(text).withFallback(SettingsReader.REFERENCE))
        .read("grpc.", GrpcSettings.class);
  }
}
