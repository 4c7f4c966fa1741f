<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.holdfast</groupId>
    <artifactId>holdfast-parent</artifactId>
    <version>${revision}</version>
  </parent>

  <artifactId>kv-console</artifactId>
  <name>Holdfast :: Console</name>
  <description>A read-only web console for a Holdfast server.</description>

  <properties>
    <java.module.name>io.holdfast.console</java.module.name>
    <!-- No Java API, so the Javadoc jar has only src/main/javadoc. -->
    <maven.javadoc.skip>true</maven.javadoc.skip>
    <javadoc.page.phase>package</javadoc.page.phase>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.holdfast</groupId>
      <artifactId>kv-node</artifactId>
    </dependency>
    <dependency>
      <groupId>io.holdfast</groupId>
      <artifactId>kv-locks</artifactId>
    </dependency>
    <dependency>
      <groupId>io.holdfast</groupId>
      <artifactId>kv-config</artifactId>
    </dependency>
    <dependency>
      <groupId>io.holdfast</groupId>
      <artifactId>kv-schedule</artifactId>
    </dependency>
    <dependency>
      <groupId>io.holdfast</groupId>
      <artifactId>kv-testkit</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
