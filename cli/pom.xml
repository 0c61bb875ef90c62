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

  <artifactId>kringle-cli</artifactId>

  <name>Kringle cli</name>
  <description>The command line: kringle COMMAND.</description>

  <properties>
    <publish.skip>true</publish.skip>
    <!-- These tests often wait for real nodes. -->
    <test.concurrency>3</test.concurrency>
    <!-- The commit that the command line reports as its version; the kringle script sets it. -->
    <build.commit>-</build.commit>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.kringle</groupId>
      <artifactId>kringle-node</artifactId>
    </dependency>
    <dependency>
      <groupId>io.kringle</groupId>
      <artifactId>kringle-http</artifactId>
    </dependency>
    <dependency>
      <groupId>io.kringle</groupId>
      <artifactId>kringle-grpc</artifactId>
    </dependency>
    <dependency>
      <groupId>io.kringle</groupId>
      <artifactId>kringle-workloads</artifactId>
    </dependency>
    <dependency>
      <groupId>tools.jackson.dataformat</groupId>
      <artifactId>jackson-dataformat-csv</artifactId>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
    </dependency>
    <dependency>
      <groupId>io.kringle</groupId>
      <artifactId>kringle-properties</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <resources>
      <resource>
        <directory>src/main/resources</directory>
        <excludes>
          <exclude>io/kringle/cli/version.properties</exclude>
        </excludes>
      </resource>
      <resource>
        <directory>src/main/resources</directory>
        <filtering>true</filtering>
        <includes>
          <include>io/kringle/cli/version.properties</include>
        </includes>
      </resource>
    </resources>
    <plugins>
      <!-- Copies the libraries for the kringle script, then always rebuilds the jar: the script compares its age with the sources. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <forceCreation>true</forceCreation>
          <archive>
            <manifest>
              <mainClass>io.kringle.cli.Main</mainClass>
              <addDefaultImplementationEntries>true</addDefaultImplementationEntries>
            </manifest>
          </archive>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- The kringle script builds the simulator only for the commands that need it. -->
    <profile>
      <id>without-simulator</id>
      <activation>
        <property>
          <name>simulator.skip</name>
          <value>true</value>
        </property>
      </activation>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-compiler-plugin</artifactId>
            <configuration>
              <excludes>
                <exclude>io/kringle/cli/sim/**</exclude>
              </excludes>
            </configuration>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-dependency-plugin</artifactId>
            <configuration>
              <excludeArtifactIds>kringle-workloads,kringle-explorer,kringle-testing</excludeArtifactIds>
            </configuration>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-jar-plugin</artifactId>
            <configuration>
              <excludes>
                <exclude>io/kringle/cli/sim/**</exclude>
                <exclude>META-INF/services/io.kringle.cli.support.Subcommands</exclude>
              </excludes>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
