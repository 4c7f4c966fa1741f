<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.holdfast</groupId>
  <artifactId>holdfast-parent</artifactId>
  <version>0.1.0-SNAPSHOT</version>
  <packaging>pom</packaging>

  <name>Holdfast</name>
  <description>Distributed locks, leader election and watched configuration for the JVM.</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
      <distribution>repo</distribution>
    </license>
  </licenses>

  <modules>
    <module>bom</module>
    <module>kv-core</module>
    <module>verification/kv-testkit</module>
    <module>kv-raft</module>
    <module>kv-net</module>
    <module>kv-locks</module>
    <module>kv-election</module>
    <module>kv-config</module>
    <module>kv-schedule</module>
    <module>integrations/kv-shedlock</module>
    <module>kv-node</module>
    <module>integrations/kv-junit</module>
    <module>integrations/holdfast-spring-boot-starter</module>
    <module>kv-console</module>
    <module>verification/kv-bench</module>
    <module>kv-cli</module>
    <module>samples</module>
    <module>verification/interop/jnats</module>
    <module>verification/kv-system-tests</module>
  </modules>

  <properties>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <!-- Fixed, so that two builds of one commit give the same bytes. -->
    <project.build.outputTimestamp>2026-11-01T00:00:00Z</project.build.outputTimestamp>
    <maven.compiler.release>17</maven.compiler.release>

    <!-- Libraries -->
    <jspecify.version>1.0.0</jspecify.version>
    <slf4j.version>2.0.17</slf4j.version>
    <micrometer.version>1.17.2</micrometer.version>
    <jraft.version>1.4.1</jraft.version>
    <protobuf.version>3.25.8</protobuf.version>
    <commons-lang3.version>3.20.0</commons-lang3.version>
    <jctools.version>4.0.5</jctools.version>
    <metrics.version>4.2.30</metrics.version>
    <disruptor.version>3.4.4</disruptor.version>
    <netty.version>4.2.18.Final</netty.version>
    <jnats.version>2.25.3</jnats.version>
    <bcrypt.version>0.10.2</bcrypt.version>
    <resilience4j.version>2.4.0</resilience4j.version>
    <jackson.version>2.22.2</jackson.version>
    <jackson-jr.version>2.22.2</jackson-jr.version>
    <caffeine.version>3.2.3</caffeine.version>
    <snakeyaml-engine.version>3.2</snakeyaml-engine.version>
    <picocli.version>4.7.7</picocli.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
    <spring.version>7.0.9</spring.version>
    <shedlock.version>7.10.1</shedlock.version>
    <servlet-api.version>6.0.0</servlet-api.version>

    <!-- Test libraries -->
    <junit.version>5.14.4</junit.version>
    <archunit.version>1.5.0</archunit.version>
    <h2.version>2.4.240</h2.version>
    <lincheck.version>3.7</lincheck.version>
    <jcstress.version>0.16</jcstress.version>
    <jmh.version>1.37</jmh.version>
    <jopt-simple.version>5.0.4</jopt-simple.version>

    <!-- Clients and servers that the bench compares with, in the profile peers of kv-bench -->
    <jetcd.version>0.8.5</jetcd.version>
    <curator.version>5.9.0</curator.version>
    <zookeeper.version>3.9.5</zookeeper.version>
    <snappy.version>1.1.10.8</snappy.version>
    <lettuce.version>6.8.1.RELEASE</lettuce.version>
    <redisson.version>3.52.0</redisson.version>

    <!-- Compile-time checkers -->
    <errorprone.version>2.42.0</errorprone.version>
    <nullaway.version>0.12.15</nullaway.version>
    <errorprone.options>-Xplugin:ErrorProne -XepDisableWarningsInGeneratedCode</errorprone.options>
    <nullaway.options>-Xep:NullAway:ERROR -XepOpt:NullAway:OnlyNullMarked=true -XepOpt:NullAway:ExcludedFieldAnnotations=picocli.CommandLine.Spec,picocli.CommandLine.Mixin,picocli.CommandLine.Option,picocli.CommandLine.Parameters</nullaway.options>
    <errorprone.main>${errorprone.options} ${nullaway.options}</errorprone.main>
    <errorprone.test>${errorprone.options} -Xep:NullAway:OFF</errorprone.test>
    <!-- Actors ignore futures, update volatiles and share exceptions and StringBuffers on purpose. -->
    <errorprone.jcstress>${errorprone.test} -XepExcludedPaths:.*/generated-jcstress-sources/.* -Xep:FutureReturnValueIgnored:OFF -Xep:NonAtomicVolatileUpdate:OFF -Xep:StaticAssignmentOfThrowable:OFF -Xep:JdkObsolete:OFF</errorprone.jcstress>
    <google-java-format.version>1.28.0</google-java-format.version>

    <!-- Plugins used more than once -->
    <surefire.version>3.5.4</surefire.version>

    <!-- Java module name of the jar; each module with code sets its own. -->
    <java.module.name/>

    <!-- The default tier; the profiles "extended" and "soak" select the others. See CONTRIBUTING.md. -->
    <excludedGroups>extended,soak,compatibility</excludedGroups>
    <holdfast.soak>false</holdfast.soak>
    <!-- Test JVMs per module. Modules whose tests mostly wait for timers use more. -->
    <test.forks>1</test.forks>
    <!-- Test JVMs are too short-lived to gain from C2 and G1, which compete with the tests for processors. -->
    <test.jit>-XX:TieredStopAtLevel=1 -XX:+UseSerialGC</test.jit>

    <!-- kv-system-tests runs the jcstress tests of all modules. With jcstress.skip=false each module runs its own. -->
    <jcstress.all.skip>${skipTests}</jcstress.all.skip>
    <jcstress.skip>true</jcstress.skip>
    <!-- Before each test, jcstress sizes its batches by running about 20 times strideCount * strideSize samples. -->
    <jcstress.options>-jvmArgs -Xmx256m -f 1 -iters 2 -time 200 -sc false -pth false -strideCount 4 -strideSize 32</jcstress.options>
    <!-- The default tier: store primitives, the mutex, and a pair that checks the harness itself. -->
    <jcstress.default>[.](CreateIfAbsent|UpdateIfRevision|LeaseRenewal|MutexExclusion|AtomicIncrement|BrokenIncrement)</jcstress.default>
    <jcstress.tests>${jcstress.default}</jcstress.tests>
    <maven.test.skip>false</maven.test.skip>
    <skipTests>${maven.test.skip}</skipTests>

    <!-- What tests print and log is kept beside their reports, CLASS-output.txt; false: shown as it comes. -->
    <maven.test.redirectTestOutputToFile>true</maven.test.redirectTestOutputToFile>

    <!-- What -Pjmh runs: benchmarks by regular expression, then JMH's own options. -->
    <jmh.args>.*</jmh.args>
    <jmh.skip>true</jmh.skip>
    <assembly.skipAssembly>false</assembly.skipAssembly>
    <!-- Tests use internal packages and non-modular libraries. ModulePathIT checks the module path. -->
    <surefire.useModulePath>false</surefire.useModulePath>
    <failsafe.useModulePath>false</failsafe.useModulePath>
    <!-- The profile "coverage" puts the JaCoCo agent here. -->
    <argLine/>
  </properties>

  <dependencyManagement>
    <dependencies>
      <!-- Our own modules. -->
      <dependency>
        <groupId>io.holdfast</groupId>
        <artifactId>kv-core</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.holdfast</groupId>
        <artifactId>kv-raft</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.holdfast</groupId>
        <artifactId>kv-net</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.holdfast</groupId>
        <artifactId>kv-node</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.holdfast</groupId>
        <artifactId>kv-locks</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.holdfast</groupId>
        <artifactId>kv-election</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.holdfast</groupId>
        <artifactId>kv-config</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.holdfast</groupId>
        <artifactId>kv-schedule</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.holdfast</groupId>
        <artifactId>kv-shedlock</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.holdfast</groupId>
        <artifactId>kv-testkit</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.holdfast</groupId>
        <artifactId>kv-junit</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.holdfast</groupId>
        <artifactId>kv-console</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.holdfast</groupId>
        <artifactId>kv-bench</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.holdfast</groupId>
        <artifactId>kv-cli</artifactId>
        <version>${project.version}</version>
      </dependency>

      <!-- Everywhere. -->
      <dependency>
        <groupId>org.jspecify</groupId>
        <artifactId>jspecify</artifactId>
        <version>${jspecify.version}</version>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-api</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-simple</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
      <dependency>
        <groupId>io.micrometer</groupId>
        <artifactId>micrometer-core</artifactId>
        <version>${micrometer.version}</version>
      </dependency>
      <dependency>
        <groupId>io.micrometer</groupId>
        <artifactId>micrometer-registry-prometheus</artifactId>
        <version>${micrometer.version}</version>
      </dependency>

      <!-- The consensus engine, without what we replace: only the jars it needs at run time, each named by kv-raft. -->
      <dependency>
        <groupId>com.alipay.sofa</groupId>
        <artifactId>jraft-core</artifactId>
        <version>${jraft.version}</version>
        <exclusions>
          <exclusion>
            <groupId>*</groupId>
            <artifactId>*</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>com.google.protobuf</groupId>
        <artifactId>protobuf-java</artifactId>
        <version>${protobuf.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.commons</groupId>
        <artifactId>commons-lang3</artifactId>
        <version>${commons-lang3.version}</version>
      </dependency>
      <dependency>
        <groupId>org.jctools</groupId>
        <artifactId>jctools-core</artifactId>
        <version>${jctools.version}</version>
      </dependency>
      <dependency>
        <groupId>io.dropwizard.metrics</groupId>
        <artifactId>metrics-core</artifactId>
        <version>${metrics.version}</version>
      </dependency>
      <dependency>
        <groupId>com.lmax</groupId>
        <artifactId>disruptor</artifactId>
        <version>${disruptor.version}</version>
      </dependency>

      <!-- The network. -->
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-bom</artifactId>
        <version>${netty.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.nats</groupId>
        <artifactId>jnats</artifactId>
        <version>${jnats.version}</version>
        <exclusions>
          <!-- 5.9 MB. jnats needs it only for nkeys, which Holdfast signs with the JDK's Ed25519. -->
          <exclusion>
            <groupId>org.bouncycastle</groupId>
            <artifactId>*</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>at.favre.lib</groupId>
        <artifactId>bcrypt</artifactId>
        <version>${bcrypt.version}</version>
      </dependency>
      <dependency>
        <groupId>io.github.resilience4j</groupId>
        <artifactId>resilience4j-core</artifactId>
        <version>${resilience4j.version}</version>
      </dependency>
      <dependency>
        <groupId>io.github.resilience4j</groupId>
        <artifactId>resilience4j-circuitbreaker</artifactId>
        <version>${resilience4j.version}</version>
      </dependency>
      <dependency>
        <groupId>com.fasterxml.jackson.core</groupId>
        <artifactId>jackson-core</artifactId>
        <version>${jackson.version}</version>
      </dependency>
      <dependency>
        <groupId>com.fasterxml.jackson.jr</groupId>
        <artifactId>jackson-jr-objects</artifactId>
        <version>${jackson-jr.version}</version>
      </dependency>
      <dependency>
        <groupId>org.snakeyaml</groupId>
        <artifactId>snakeyaml-engine</artifactId>
        <version>${snakeyaml-engine.version}</version>
      </dependency>

      <!-- Configuration and command line. -->
      <dependency>
        <groupId>com.github.ben-manes.caffeine</groupId>
        <artifactId>caffeine</artifactId>
        <version>${caffeine.version}</version>
      </dependency>
      <dependency>
        <groupId>info.picocli</groupId>
        <artifactId>picocli</artifactId>
        <version>${picocli.version}</version>
      </dependency>
      <dependency>
        <groupId>org.hdrhistogram</groupId>
        <artifactId>HdrHistogram</artifactId>
        <version>${hdrhistogram.version}</version>
      </dependency>

      <!-- For the filter that refuses stale fencing tokens; a servlet container brings it. -->
      <dependency>
        <groupId>jakarta.servlet</groupId>
        <artifactId>jakarta.servlet-api</artifactId>
        <version>${servlet-api.version}</version>
      </dependency>
      <!-- The interface that kv-shedlock implements, and what it is used by, for its tests. -->
      <dependency>
        <groupId>net.javacrumbs.shedlock</groupId>
        <artifactId>shedlock-core</artifactId>
        <version>${shedlock.version}</version>
      </dependency>
      <dependency>
        <groupId>net.javacrumbs.shedlock</groupId>
        <artifactId>shedlock-spring</artifactId>
        <version>${shedlock.version}</version>
      </dependency>

      <!-- Tests. -->
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>com.tngtech.archunit</groupId>
        <artifactId>archunit-junit5</artifactId>
        <version>${archunit.version}</version>
      </dependency>
      <dependency>
        <groupId>com.h2database</groupId>
        <artifactId>h2</artifactId>
        <version>${h2.version}</version>
      </dependency>
      <dependency>
        <groupId>org.jetbrains.lincheck</groupId>
        <artifactId>lincheck</artifactId>
        <version>${lincheck.version}</version>
      </dependency>
      <dependency>
        <groupId>org.openjdk.jcstress</groupId>
        <artifactId>jcstress-core</artifactId>
        <version>${jcstress.version}</version>
      </dependency>
      <dependency>
        <groupId>org.openjdk.jmh</groupId>
        <artifactId>jmh-core</artifactId>
        <version>${jmh.version}</version>
      </dependency>
      <!-- jcstress and JMH disagree; both work with this one. -->
      <dependency>
        <groupId>net.sf.jopt-simple</groupId>
        <artifactId>jopt-simple</artifactId>
        <version>${jopt-simple.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-simple</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <artifactId>maven-clean-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-resources-plugin</artifactId>
          <version>3.4.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-install-plugin</artifactId>
          <version>3.1.4</version>
        </plugin>
        <plugin>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>3.1.4</version>
        </plugin>
        <plugin>
          <artifactId>maven-site-plugin</artifactId>
          <version>3.21.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-dependency-plugin</artifactId>
          <version>3.9.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>3.14.1</version>
          <configuration>
            <showWarnings>true</showWarnings>
            <parameters>true</parameters>
            <useModulePath>false</useModulePath>
            <compilerArgs>
              <!-- The module lints object to automatic modules, optional dependencies and exports to later modules. -->
              <arg>-Xlint:all,-processing,-classfile,-module,-exports,-requires-automatic</arg>
              <arg>-Werror</arg>
              <!-- With invokedynamic, concatenation generates classes on first use, which slows short commands. -->
              <arg>-XDstringConcat=inline</arg>
              <arg>-XDcompilePolicy=simple</arg>
              <arg>--should-stop=ifError=FLOW</arg>
              <arg>-XDaddTypeAnnotationsToSymbol=true</arg>
            </compilerArgs>
            <annotationProcessorPaths>
              <path>
                <groupId>com.google.errorprone</groupId>
                <artifactId>error_prone_core</artifactId>
                <version>${errorprone.version}</version>
              </path>
              <path>
                <groupId>com.uber.nullaway</groupId>
                <artifactId>nullaway</artifactId>
                <version>${nullaway.version}</version>
              </path>
            </annotationProcessorPaths>
          </configuration>
          <executions>
            <execution>
              <id>default-compile</id>
              <configuration>
                <compilerArgs combine.children="append">
                  <arg>${errorprone.main}</arg>
                </compilerArgs>
              </configuration>
            </execution>
            <execution>
              <id>default-testCompile</id>
              <configuration>
                <compilerArgs combine.children="append">
                  <arg>${errorprone.test}</arg>
                </compilerArgs>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>${surefire.version}</version>
          <configuration>
            <!-- Separate JVMs, not threads: some tests replace System.out or inspect the heap. -->
            <forkCount>${test.forks}</forkCount>
            <reuseForks>true</reuseForks>
            <argLine>@{argLine} -Xmx768m ${test.jit}</argLine>
            <runOrder>alphabetical</runOrder>
            <systemPropertyVariables>
              <holdfast.soak>${holdfast.soak}</holdfast.soak>
            </systemPropertyVariables>
            <trimStackTrace>false</trimStackTrace>
            <properties>
              <configurationParameters>junit.jupiter.execution.parallel.enabled = false</configurationParameters>
            </properties>
          </configuration>
        </plugin>
        <plugin>
          <artifactId>maven-failsafe-plugin</artifactId>
          <version>${surefire.version}</version>
          <configuration>
            <forkCount>${test.forks}</forkCount>
            <reuseForks>true</reuseForks>
            <argLine>@{argLine} -Xmx768m ${test.jit}</argLine>
            <runOrder>alphabetical</runOrder>
            <systemPropertyVariables>
              <holdfast.soak>${holdfast.soak}</holdfast.soak>
            </systemPropertyVariables>
            <trimStackTrace>false</trimStackTrace>
          </configuration>
        </plugin>
        <plugin>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-source-plugin</artifactId>
          <version>3.4.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-javadoc-plugin</artifactId>
          <version>3.12.0</version>
          <configuration>
            <doclint>all,-missing</doclint>
            <quiet>true</quiet>
            <use>false</use>
            <excludePackageNames>*.internal,*.internal.*</excludePackageNames>
            <detectOfflineLinks>false</detectOfflineLinks>
            <additionalJOption>-J-XX:TieredStopAtLevel=1</additionalJOption>
          </configuration>
        </plugin>
        <plugin>
          <artifactId>maven-assembly-plugin</artifactId>
          <version>3.8.0</version>
        </plugin>
        <plugin>
          <groupId>org.cyclonedx</groupId>
          <artifactId>cyclonedx-maven-plugin</artifactId>
          <version>2.9.1</version>
        </plugin>
        <plugin>
          <artifactId>maven-enforcer-plugin</artifactId>
          <version>3.6.2</version>
        </plugin>
        <plugin>
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>exec-maven-plugin</artifactId>
          <version>3.6.2</version>
        </plugin>
        <plugin>
          <groupId>org.jacoco</groupId>
          <artifactId>jacoco-maven-plugin</artifactId>
          <version>0.8.15</version>
        </plugin>
        <plugin>
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <version>3.0.0</version>
          <configuration>
            <java>
              <includes>
                <include>src/*/java/**/*.java</include>
                <include>build/*.java</include>
                <include>order-service/src/**/*.java</include>
              </includes>
              <googleJavaFormat>
                <version>${google-java-format.version}</version>
              </googleJavaFormat>
            </java>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>

    <plugins>
      <plugin>
        <artifactId>maven-enforcer-plugin</artifactId>
        <executions>
          <execution>
            <id>house-rules</id>
            <phase>validate</phase>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <requireJavaVersion>
                  <version>[17,)</version>
                </requireJavaVersion>
                <requireMavenVersion>
                  <version>[3.8,)</version>
                </requireMavenVersion>
                <dependencyConvergence/>
                <bannedDependencies>
                  <message>These were left out on purpose: the consensus engine works without them, and each costs size or brings its own network.</message>
                  <excludes>
                    <exclude>org.rocksdb:*</exclude>
                    <exclude>com.alipay.sofa:bolt</exclude>
                    <exclude>com.alipay.sofa:hessian</exclude>
                    <exclude>com.alipay.sofa.common:*</exclude>
                    <exclude>com.caucho:hessian</exclude>
                    <exclude>io.netty:netty-all</exclude>
                    <exclude>net.java.dev.jna:*</exclude>
                    <exclude>net.openhft:*</exclude>
                    <exclude>com.google.guava:*</exclude>
                    <exclude>log4j:*</exclude>
                    <exclude>org.apache.logging.log4j:*</exclude>
                    <exclude>commons-io:*</exclude>
                    <exclude>org.ow2.asm:*</exclude>
                    <exclude>com.google.code.findbugs:*</exclude>
                    <exclude>org.bouncycastle:*</exclude>
                  </excludes>
                  <includes>
                    <!-- Test tools bring what they need; it does not reach users. -->
                    <include>*:*:*:*:test</include>
                  </includes>
                </bannedDependencies>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive>
            <manifestEntries>
              <Automatic-Module-Name>${java.module.name}</Automatic-Module-Name>
              <Implementation-Version>${project.version}</Implementation-Version>
            </manifestEntries>
          </archive>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-failsafe-plugin</artifactId>
        <executions>
          <execution>
            <goals>
              <goal>integration-test</goal>
              <goal>verify</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>format-check</id>
            <phase>verify</phase>
            <goals>
              <goal>check</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- What .ci/run adds to the default tier. Repeats none of its tests or checks. -->
    <profile>
      <id>extended</id>
      <properties>
        <groups>extended</groups>
        <assembly.skipAssembly>true</assembly.skipAssembly>
        <excludedGroups>soak,compatibility</excludedGroups>
        <jcstress.tests>^(?!.*${jcstress.default})</jcstress.tests>
        <enforcer.skip>true</enforcer.skip>
        <spotless.check.skip>true</spotless.check.skip>
      </properties>
    </profile>

    <!-- The long run: every tier, with full seed counts and the optimising compiler. -->
    <profile>
      <id>soak</id>
      <properties>
        <excludedGroups>compatibility</excludedGroups>
        <holdfast.soak>true</holdfast.soak>
        <test.jit/>
        <jcstress.tests>.*</jcstress.tests>
        <jcstress.options>-jvmArgs -Xmx256m -f 1 -iters 5 -time 200 -sc false -pth false -strideCount 4</jcstress.options>
      </properties>
    </profile>

    <!-- A test selected by name runs whatever its tier. -->
    <profile>
      <id>named-test</id>
      <activation>
        <property>
          <name>test</name>
        </property>
      </activation>
      <properties>
        <excludedGroups>compatibility</excludedGroups>
      </properties>
    </profile>
    <profile>
      <id>named-process-test</id>
      <activation>
        <property>
          <name>it.test</name>
        </property>
      </activation>
      <properties>
        <excludedGroups>compatibility</excludedGroups>
      </properties>
    </profile>

    <!-- Adds source and Javadoc jars and a CycloneDX SBOM to each module. See docs/contributing/releases.md. -->
    <profile>
      <id>release</id>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-source-plugin</artifactId>
            <executions>
              <execution>
                <id>release</id>
                <goals>
                  <goal>jar-no-fork</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-javadoc-plugin</artifactId>
            <executions>
              <execution>
                <id>release</id>
                <goals>
                  <goal>jar</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.cyclonedx</groupId>
            <artifactId>cyclonedx-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>release</id>
                <goals>
                  <goal>makeBom</goal>
                </goals>
                <configuration>
                  <outputFormat>json</outputFormat>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>

    <profile>
      <id>coverage</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.jacoco</groupId>
            <artifactId>jacoco-maven-plugin</artifactId>
            <executions>
              <execution>
                <goals>
                  <goal>prepare-agent</goal>
                </goals>
                <configuration>
                  <includes>
                    <include>io.holdfast.*</include>
                  </includes>
                </configuration>
              </execution>
              <execution>
                <id>coverage-report</id>
                <phase>verify</phase>
                <goals>
                  <goal>report</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!-- Concurrency tests: active in every module that has src/jcstress/java. -->
    <profile>
      <id>jcstress</id>
      <activation>
        <file>
          <exists>src/jcstress/java</exists>
        </file>
      </activation>
      <dependencies>
        <dependency>
          <groupId>org.openjdk.jcstress</groupId>
          <artifactId>jcstress-core</artifactId>
          <scope>test</scope>
        </dependency>
      </dependencies>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-compiler-plugin</artifactId>
            <executions>
              <execution>
                <id>jcstress-compile</id>
                <phase>process-test-classes</phase>
                <goals>
                  <goal>testCompile</goal>
                </goals>
                <configuration>
                  <compileSourceRoots>
                    <compileSourceRoot>${project.basedir}/src/jcstress/java</compileSourceRoot>
                  </compileSourceRoots>
                  <outputDirectory>${project.build.directory}/jcstress-classes</outputDirectory>
                  <generatedTestSourcesDirectory>${project.build.directory}/generated-jcstress-sources</generatedTestSourcesDirectory>
                  <compilerArgs combine.children="append">
                    <arg>${errorprone.jcstress}</arg>
                  </compilerArgs>
                  <annotationProcessorPaths combine.children="append">
                    <path>
                      <groupId>org.openjdk.jcstress</groupId>
                      <artifactId>jcstress-core</artifactId>
                      <version>${jcstress.version}</version>
                    </path>
                  </annotationProcessorPaths>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>jcstress-run</id>
                <phase>integration-test</phase>
                <goals>
                  <goal>exec</goal>
                </goals>
                <configuration>
                  <skip>${jcstress.skip}</skip>
                  <executable>${java.home}/bin/java</executable>
                  <classpathScope>test</classpathScope>
                  <workingDirectory>${project.build.directory}</workingDirectory>
                  <arguments>
                    <argument>-classpath</argument>
                    <classpath/>
                    <argument>${maven.multiModuleProjectDirectory}/build/JcstressGate.java</argument>
                    <argument>${project.basedir}</argument>
                    <argument>${project.build.directory}/jcstress</argument>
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
    </profile>

    <!-- Every jcstress test in all JVM configurations. -->
    <profile>
      <id>jcstress-long</id>
      <properties>
        <jcstress.options>-m quick</jcstress.options>
        <jcstress.tests>.*</jcstress.tests>
      </properties>
    </profile>

    <!-- A module's benchmarks in src/jmh/java: mvn -Pjmh -pl MODULE -am verify -DskipTests -Djmh.args='NAME -f 1' -->
    <profile>
      <id>jmh</id>
      <properties>
        <jmh.skip>false</jmh.skip>
      </properties>
      <dependencies>
        <dependency>
          <groupId>org.openjdk.jmh</groupId>
          <artifactId>jmh-core</artifactId>
          <scope>test</scope>
        </dependency>
      </dependencies>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-compiler-plugin</artifactId>
            <executions>
              <execution>
                <id>jmh-compile</id>
                <phase>process-test-classes</phase>
                <goals>
                  <goal>testCompile</goal>
                </goals>
                <configuration>
                  <compileSourceRoots>
                    <compileSourceRoot>${project.basedir}/src/jmh/java</compileSourceRoot>
                  </compileSourceRoots>
                  <outputDirectory>${project.build.directory}/jmh-classes</outputDirectory>
                  <generatedTestSourcesDirectory>${project.build.directory}/generated-jmh-sources</generatedTestSourcesDirectory>
                  <compilerArgs combine.self="override"/>
                  <annotationProcessorPaths combine.self="override">
                    <path>
                      <groupId>org.openjdk.jmh</groupId>
                      <artifactId>jmh-generator-annprocess</artifactId>
                      <version>${jmh.version}</version>
                    </path>
                  </annotationProcessorPaths>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!-- The run itself only where there are benchmarks. -->
    <profile>
      <id>jmh-run</id>
      <activation>
        <file>
          <exists>src/jmh/java</exists>
        </file>
      </activation>
      <build>
        <plugins>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>jmh-run</id>
                <phase>integration-test</phase>
                <goals>
                  <goal>exec</goal>
                </goals>
                <configuration>
                  <skip>${jmh.skip}</skip>
                  <executable>${java.home}/bin/java</executable>
                  <classpathScope>test</classpathScope>
                  <commandlineArgs>-classpath ${project.build.directory}/jmh-classes${path.separator}%classpath org.openjdk.jmh.Main ${jmh.args}</commandlineArgs>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!-- For quick builds: no lint checks and no jcstress run. -->
    <profile>
      <id>fast</id>
      <properties>
        <enforcer.skip>true</enforcer.skip>
        <spotless.check.skip>true</spotless.check.skip>
        <jcstress.all.skip>true</jcstress.all.skip>
        <assembly.skipAssembly>true</assembly.skipAssembly>
        <!-- Replaces Error Prone; javac rejects an empty argument. -->
        <errorprone.main>-Xlint:none</errorprone.main>
        <errorprone.test>-Xlint:none</errorprone.test>
        <errorprone.jcstress>-Xlint:none</errorprone.jcstress>
      </properties>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <artifactId>maven-compiler-plugin</artifactId>
              <configuration>
                <compilerArgs combine.self="override">
                  <arg>-XDstringConcat=inline</arg>
                </compilerArgs>
              </configuration>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
  </profiles>
</project>
