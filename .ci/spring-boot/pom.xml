<?xml version="1.0" encoding="UTF-8"?>
<!--
  An application that embeds a node, and whose library versions Spring Boot's BOM overrides. It does not inherit from
  Kringle's pom. It aggregates Kringle's modules, so that Maven finds them without their being installed:

    mvn -f .ci/spring-boot/pom.xml -pl . -am compile -Dspring-boot.version=4.2.1
-->
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.kringle.ci</groupId>
  <artifactId>spring-boot-check</artifactId>
  <version>0.7.0</version>
  <packaging>pom</packaging>

  <modules>
    <module>../..</module>
  </modules>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>org.springframework.boot</groupId>
        <artifactId>spring-boot-dependencies</artifactId>
        <version>${spring-boot.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <!-- The starter brings only kringle-client, and the checks also run members. -->
    <dependency>
      <groupId>io.kringle</groupId>
      <artifactId>kringle-node</artifactId>
      <version>${project.version}</version>
    </dependency>
    <!-- The sample brings the classes of all samples, but not their dependencies. -->
    <dependency>
      <groupId>io.kringle</groupId>
      <artifactId>kringle-bucket4j</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.kringle</groupId>
      <artifactId>kringle-samples-spring-boot</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>org.springframework</groupId>
      <artifactId>spring-tx</artifactId>
    </dependency>
    <dependency>
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-tracing</artifactId>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
    </dependency>
    <dependency>
      <groupId>org.ow2.asm</groupId>
      <artifactId>asm</artifactId>
      <version>9.11.1</version>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <version>3.8.1</version>
        <configuration>
          <executable>${java.home}/bin/java</executable>
          <timeout>300000</timeout>
        </configuration>
        <executions>
          <execution>
            <id>linkage</id>
            <phase>compile</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <commandlineArgs>-XX:TieredStopAtLevel=1 -classpath %classpath LinkageCheck.java</commandlineArgs>
            </configuration>
          </execution>
          <execution>
            <id>node</id>
            <phase>compile</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <commandlineArgs>-XX:TieredStopAtLevel=1 -classpath %classpath NodeCheck.java</commandlineArgs>
            </configuration>
          </execution>
          <execution>
            <id>starter</id>
            <phase>compile</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <commandlineArgs>-XX:TieredStopAtLevel=1 -classpath %classpath StarterCheck.java</commandlineArgs>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
