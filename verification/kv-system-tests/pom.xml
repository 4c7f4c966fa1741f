<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.holdfast</groupId>
    <artifactId>holdfast-parent</artifactId>
    <version>${revision}</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>kv-system-tests</artifactId>
  <name>Holdfast :: System tests</name>
  <description>Process, fault, architecture and documentation tests, and the jcstress run. Not published.</description>

  <properties>
    <maven.deploy.skip>true</maven.deploy.skip>
    <maven.install.skip>true</maven.install.skip>
    <test.forks>2</test.forks>
    <starter.spring.version>6.2.19</starter.spring.version>
    <starter.reactor.version>3.7.19</starter.reactor.version>
    <cli.target>${project.basedir}/../../kv-cli/target</cli.target>
    <cli.classpath>${cli.target}/kv-cli-${project.version}.jar${path.separator}${cli.target}/lib/*</cli.classpath>
    <cli.options>--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow -XX:SharedArchiveFile=target/holdfast.jsa -Xlog:cds*=off</cli.options>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.holdfast</groupId>
      <artifactId>kv-cli</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.holdfast</groupId>
      <artifactId>kv-simulation</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- The architecture rules and the jcstress run cover these modules too. -->
    <dependency>
      <groupId>io.holdfast</groupId>
      <artifactId>kv-shedlock</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.holdfast</groupId>
      <artifactId>holdfast-spring-boot-starter</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <!-- For the starter's jcstress tests of reactive transactions. -->
    <dependency>
      <groupId>org.springframework</groupId>
      <artifactId>spring-aop</artifactId>
      <version>${starter.spring.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.springframework</groupId>
      <artifactId>spring-tx</artifactId>
      <version>${starter.spring.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.projectreactor</groupId>
      <artifactId>reactor-core</artifactId>
      <version>${starter.reactor.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit-junit6</artifactId>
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
      <plugin>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <holdfast.packaged.classpath>${cli.classpath}</holdfast.packaged.classpath>
            <holdfast.packaged.archive>${project.build.directory}/holdfast.jsa</holdfast.packaged.archive>
          </systemPropertyVariables>
          <!-- For the short-lived processes that the command itself starts. -->
          <environmentVariables>
            <HOLDFAST_JVM>-XX:+UseSerialGC -Xmx256m -XX:TieredStopAtLevel=1 ${cli.options}</HOLDFAST_JVM>
            <HOLDFAST_SERVER_JVM>-XX:+UseSerialGC -Xmx512m -XX:TieredStopAtLevel=1 ${cli.options}</HOLDFAST_SERVER_JVM>
          </environmentVariables>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <executions>
          <!-- An unchanged jar keeps its old date. The launcher would then rebuild the jars while tests use them. -->
          <execution>
            <id>mark-jar-current</id>
            <phase>pre-integration-test</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <skip>${skipTests}</skip>
              <executable>touch</executable>
              <arguments>
                <argument>-c</argument>
                <argument>${cli.target}/kv-cli-${project.version}.jar</argument>
              </arguments>
            </configuration>
          </execution>
          <execution>
            <id>class-data-archive</id>
            <phase>pre-integration-test</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <skip>${skipTests}</skip>
              <executable>${java.home}/bin/java</executable>
              <arguments>
                <argument>-XX:ArchiveClassesAtExit=target/holdfast.jsa</argument>
                <argument>-Xlog:cds*=off</argument>
                <argument>-XX:TieredStopAtLevel=1</argument>
                <argument>-cp</argument>
                <argument>${cli.classpath}</argument>
                <argument>io.holdfast.cli.Holdfast</argument>
                <argument>warm-up</argument>
                <argument>target/warm-up</argument>
              </arguments>
              <outputFile>${project.build.directory}/warm-up.txt</outputFile>
              <!-- Some JVMs cannot write an archive; processes then only start more slowly. -->
              <successCodes>0,1</successCodes>
            </configuration>
          </execution>
          <!-- One run for all modules, because jcstress takes seconds to probe the JVM. -->
          <execution>
            <id>jcstress-run-all</id>
            <phase>integration-test</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <skip>${jcstress.all.skip}</skip>
              <executable>${java.home}/bin/java</executable>
              <classpathScope>test</classpathScope>
              <workingDirectory>${project.build.directory}</workingDirectory>
              <arguments>
                <argument>-XX:TieredStopAtLevel=1</argument>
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
