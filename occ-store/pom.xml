<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.kringle</groupId>
    <artifactId>kringle</artifactId>
    <version>0.7.0</version>
  </parent>

  <artifactId>kringle-occ-store</artifactId>

  <name>Kringle occ-store</name>
  <description>The key-value store with optimistic concurrency.</description>

  <properties>
    <protocol.rules.skip>false</protocol.rules.skip>
    <!-- These tests often wait for real nodes. -->
    <test.concurrency>3</test.concurrency>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.kringle</groupId>
      <artifactId>kringle-node-spi</artifactId>
    </dependency>
    <dependency>
      <groupId>io.kringle</groupId>
      <artifactId>kringle-http</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>tools.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>
    <dependency>
      <groupId>com.github.ben-manes.caffeine</groupId>
      <artifactId>caffeine</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>io.kringle</groupId>
      <artifactId>kringle-testing</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.kringle</groupId>
      <artifactId>kringle-fixtures</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.kringle</groupId>
      <artifactId>kringle-properties</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
