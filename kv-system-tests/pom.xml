<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.holdfast</groupId>
    <artifactId>holdfast-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>

  <artifactId>kv-system-tests</artifactId>
  <name>Holdfast :: System tests</name>
  <description>Process, fault, architecture and documentation tests, and the jcstress run. Not published.</description>

  <properties>
    <maven.deploy.skip>true</maven.deploy.skip>
    <maven.install.skip>true</maven.install.skip>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.holdfast</groupId>
      <artifactId>kv-cli</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.holdfast</groupId>
      <artifactId>kv-testkit</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- The architecture rules and the jcstress run cover this module too. -->
    <dependency>
      <groupId>io.holdfast</groupId>
      <artifactId>kv-shedlock</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit-junit5</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.openjdk.jcstress</groupId>
      <artifactId>jcstress-core</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <skipIfEmpty>true</skipIfEmpty>
        </configuration>
      </plugin>
      <!-- Most processes of these tests live for seconds: the optimising compiler would cost them more than they need. -->
      <plugin>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <!-- Two at a time: they mostly wait, for leases to end and processes to start. -->
          <forkCount>2</forkCount>
          <argLine>@{argLine} -Xmx768m -XX:TieredStopAtLevel=1</argLine>
          <environmentVariables>
            <HOLDFAST_JVM>-XX:+UseSerialGC -Xmx256m -XX:TieredStopAtLevel=1</HOLDFAST_JVM>
            <HOLDFAST_SERVER_JVM>-XX:+UseSerialGC -Xmx512m -XX:TieredStopAtLevel=1</HOLDFAST_SERVER_JVM>
          </environmentVariables>
        </configuration>
      </plugin>
      <!-- The concurrency tests of all modules, here because this one has them all on its class path. -->
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>jcstress-run-all</id>
            <phase>integration-test</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <skip>${jcstress.all.skip}</skip>
              <executable>java</executable>
              <classpathScope>test</classpathScope>
              <workingDirectory>${project.build.directory}</workingDirectory>
              <arguments>
                <argument>-classpath</argument>
                <classpath/>
                <argument>${maven.multiModuleProjectDirectory}/build/JcstressGate.java</argument>
                <argument>${maven.multiModuleProjectDirectory}</argument>
                <argument>${project.build.directory}/jcstress-all</argument>
                <argument>${jcstress.tests}</argument>
                <argument>${jcstress.options}</argument>
                <argument>${maven.multiModuleProjectDirectory}/build/JcstressRun.java</argument>
              </arguments>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
