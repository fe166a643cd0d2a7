<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.belay</groupId>
  <artifactId>belay</artifactId>
  <version>0.4.0</version>
  <packaging>pom</packaging>
  <name>Belay</name>
  <description>A replicated write-ahead log for trading processes</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
    </license>
  </licenses>

  <modules>
    <module>scripts/checkstyle</module>
    <module>sbe-schemas</module>
    <module>sbe-schemas/support</module>
    <module>journal/transfer</module>
    <module>journal</module>
    <module>media-driver/wake</module>
    <module>media-driver/transport</module>
    <module>media-driver</module>
    <module>engine</module>
    <module>bench</module>
    <module>bench/peers</module>
    <module>bench/crash</module>
    <module>bench/site</module>
  </modules>

  <properties>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.reporting.outputEncoding>UTF-8</project.reporting.outputEncoding>
    <project.build.outputTimestamp>2026-12-29T00:00:00Z</project.build.outputTimestamp>
    <maven.compiler.release>25</maven.compiler.release>

    <aeron.version>1.51.0</aeron.version>
    <!-- aeron-all embeds exactly this Agrona, byte for byte; AgronaCopiesTest fails when the two ever differ. -->
    <agrona.version>2.4.1</agrona.version>
    <sbe.version>1.38.1</sbe.version>
    <chronicle-queue.version>2026.4</chronicle-queue.version>
    <lmdbjava.version>0.10.0</lmdbjava.version>
    <!-- Chronicle asks for older versions of these two libraries. -->
    <jnr-ffi.version>2.3.7</jnr-ffi.version>
    <jna.version>5.19.1</jna.version>
    <aws-sdk.version>2.61.10</aws-sdk.version>
    <gson.version>2.15.0</gson.version>
    <fastcsv.version>4.4.1</fastcsv.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
    <commons-codec.version>1.23.0</commons-codec.version>
    <picocli.version>4.7.7</picocli.version>
    <slf4j.version>2.0.20</slf4j.version>
    <xz.version>1.13</xz.version>
    <junit.version>6.1.3</junit.version>
    <archunit.version>1.5.1</archunit.version>
    <japicmp.version>1.1.0</japicmp.version>
    <!-- Later versions do not publish the jar with dependencies, which the tests run as a process. -->
    <s3proxy.version>4.1.1</s3proxy.version>
    <jedis.version>8.0.2</jedis.version>
    <lettuce.version>7.9.0.RELEASE</lettuce.version>
    <!-- 0.6.0 needs libraries that are not on Maven Central. -->
    <exchange-core.version>0.5.3</exchange-core.version>
    <kubernetes-model.version>8.0.0</kubernetes-model.version>
    <!-- The version that the Kubernetes model uses. -->
    <jackson.version>2.23.1</jackson.version>
    <!-- The linearizability checker in the tests of bench/crash, and the libraries that it needs. -->
    <opensearch.version>3.10.1</opensearch.version>
    <lucene.version>10.6.1</lucene.version>
    <log4j.version>2.26.1</log4j.version>
    <errorprone.version>2.54.0</errorprone.version>

    <!-- The files that Checkstyle checks, and a regular expression for those that Error Prone does not. -->
    <lint.included>**/*.java</lint.included>
    <lint.excluded>none</lint.excluded>
    <errorprone.options>-Xep:MissingSummary:OFF</errorprone.options>
    <belay.jvm.opens>--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED --add-opens=java.base/java.util.zip=ALL-UNNAMED --add-opens=java.base/sun.nio.ch=ALL-UNNAMED --add-opens=java.base/java.lang.reflect=ALL-UNNAMED --add-exports=java.base/jdk.internal.ref=ALL-UNNAMED</belay.jvm.opens>
    <belay.jvm.extra>--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow</belay.jvm.extra>
    <!-- The module name of a library that 'scripts/belay client' installs. It is the name that Java derives from the jar's file
         name, because modular applications of 0.3.0 require that one. -->
    <belay.module/>
    <!-- Tests run in Turkish with Arabic digits, to verify that output does not depend on the locale. -->
    <belay.test.language>-Duser.language=tr -Duser.country=TR -Duser.extensions=u-nu-arab</belay.test.language>
    <!-- Most tests are too short to repay the cost of the C2 compiler. Without C2, the default code cache is too small. -->
    <belay.test.compiler>-XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=128m -XX:+UseSerialGC</belay.test.compiler>
    <!-- The JVM flag for huge pages. scripts/test sets it where the kernel offers them. -->
    <belay.test.pages/>
    <!-- The JVM flags for the scheduling priority of a module's tests. -->
    <belay.test.priority/>
    <!-- The JVM flag for a Java agent that a module's tests need. -->
    <belay.test.agent/>
    <!-- The number of JVM forks that run the tests of a module. More forks help where tests wait for a disk or another
         process. -->
    <belay.test.processes>1</belay.test.processes>
    <!-- For each test method and lifecycle method that has no @Timeout. -->
    <belay.test.timeout>5m</belay.test.timeout>
    <!-- The tags of the tests that do not run. scripts/test overrides this. -->
    <excludedGroups>benchmark,soak</excludedGroups>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.belay</groupId>
        <artifactId>belay-support</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.belay</groupId>
        <artifactId>belay-sbe-schemas</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <!-- A sample message for each template, and helpers that corrupt them, for testing decoders. -->
        <groupId>io.belay</groupId>
        <artifactId>belay-sbe-schemas</artifactId>
        <version>${project.version}</version>
        <type>test-jar</type>
        <scope>test</scope>
      </dependency>
      <dependency>
        <groupId>io.belay</groupId>
        <artifactId>belay-journal</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <!-- A simulated disk with power loss, for the simulator, which is not part of the product. -->
        <groupId>io.belay</groupId>
        <artifactId>belay-journal</artifactId>
        <version>${project.version}</version>
        <type>test-jar</type>
      </dependency>
      <dependency>
        <groupId>io.belay</groupId>
        <artifactId>belay-wake</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.belay</groupId>
        <artifactId>belay-media-driver</artifactId>
        <version>${project.version}</version>
        <exclusions>
          <exclusion>
            <!-- Only for applications that declare the driver themselves. The client has never provided it. -->
            <groupId>info.picocli</groupId>
            <artifactId>picocli</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>io.belay</groupId>
        <artifactId>belay-transport</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <!-- The test kit: in-memory streams, and helpers that wait for other threads. -->
        <groupId>io.belay</groupId>
        <artifactId>belay-transport</artifactId>
        <version>${project.version}</version>
        <type>test-jar</type>
      </dependency>
      <dependency>
        <groupId>io.belay</groupId>
        <artifactId>belay-client</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <!-- In-process clients, for the simulator. -->
        <groupId>io.belay</groupId>
        <artifactId>belay-client</artifactId>
        <version>${project.version}</version>
        <type>test-jar</type>
      </dependency>
      <dependency>
        <groupId>io.belay</groupId>
        <artifactId>belay-clock</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.belay</groupId>
        <artifactId>belay-transfer</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.belay</groupId>
        <artifactId>belay-fanout</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.belay</groupId>
        <artifactId>belay-files</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.belay</groupId>
        <artifactId>belay-files</artifactId>
        <version>${project.version}</version>
        <type>test-jar</type>
      </dependency>
      <dependency>
        <groupId>io.belay</groupId>
        <artifactId>belay-kv-client</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.belay</groupId>
        <artifactId>belay-kv-client</artifactId>
        <version>${project.version}</version>
        <type>test-jar</type>
      </dependency>
      <dependency>
        <groupId>io.belay</groupId>
        <artifactId>belay-kv</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.belay</groupId>
        <artifactId>belay-kv</artifactId>
        <version>${project.version}</version>
        <type>test-jar</type>
      </dependency>
      <dependency>
        <groupId>io.belay</groupId>
        <artifactId>belay-runner</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.belay</groupId>
        <artifactId>belay-runner</artifactId>
        <version>${project.version}</version>
        <type>test-jar</type>
      </dependency>
      <dependency>
        <groupId>io.belay</groupId>
        <artifactId>belay-redis</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.belay</groupId>
        <artifactId>belay-testkit</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.belay</groupId>
        <artifactId>belay-replication</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.belay</groupId>
        <artifactId>belay-coordination</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.belay</groupId>
        <artifactId>belay-node</artifactId>
        <version>${project.version}</version>
        <!-- The product gets these from aeron-all. The libraries declare them, so that Maven can detect version conflicts in
             an application. -->
        <exclusions>
          <exclusion>
            <groupId>io.aeron</groupId>
            <artifactId>aeron-driver</artifactId>
          </exclusion>
          <exclusion>
            <groupId>io.aeron</groupId>
            <artifactId>aeron-cluster</artifactId>
          </exclusion>
          <exclusion>
            <groupId>org.agrona</groupId>
            <artifactId>agrona</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>io.belay</groupId>
        <artifactId>belay-node</artifactId>
        <version>${project.version}</version>
        <type>test-jar</type>
      </dependency>
      <dependency>
        <groupId>io.belay</groupId>
        <artifactId>belay-cli</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.aeron</groupId>
        <artifactId>aeron-all</artifactId>
        <version>${aeron.version}</version>
      </dependency>
      <dependency>
        <groupId>io.aeron</groupId>
        <artifactId>aeron-driver</artifactId>
        <version>${aeron.version}</version>
      </dependency>
      <dependency>
        <groupId>io.aeron</groupId>
        <artifactId>aeron-cluster</artifactId>
        <version>${aeron.version}</version>
      </dependency>
      <dependency>
        <groupId>org.agrona</groupId>
        <artifactId>agrona</artifactId>
        <version>${agrona.version}</version>
      </dependency>
      <dependency>
        <groupId>net.openhft</groupId>
        <artifactId>chronicle-queue</artifactId>
        <version>${chronicle-queue.version}</version>
        <exclusions>
          <!-- Sends telemetry when the first queue is opened, which is unacceptable in a trading system. -->
          <exclusion>
            <groupId>net.openhft</groupId>
            <artifactId>chronicle-analytics</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>org.lmdbjava</groupId>
        <artifactId>lmdbjava</artifactId>
        <version>${lmdbjava.version}</version>
      </dependency>
      <dependency>
        <groupId>com.github.jnr</groupId>
        <artifactId>jnr-ffi</artifactId>
        <version>${jnr-ffi.version}</version>
      </dependency>
      <dependency>
        <groupId>net.java.dev.jna</groupId>
        <artifactId>jna</artifactId>
        <version>${jna.version}</version>
      </dependency>
      <dependency>
        <groupId>net.java.dev.jna</groupId>
        <artifactId>jna-platform</artifactId>
        <version>${jna.version}</version>
      </dependency>
      <dependency>
        <groupId>software.amazon.awssdk</groupId>
        <artifactId>bom</artifactId>
        <version>${aws-sdk.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <!-- The only HTTP client is url-connection-client. -->
        <groupId>software.amazon.awssdk</groupId>
        <artifactId>s3</artifactId>
        <version>${aws-sdk.version}</version>
        <exclusions>
          <exclusion>
            <groupId>software.amazon.awssdk</groupId>
            <artifactId>apache-client</artifactId>
          </exclusion>
          <exclusion>
            <groupId>software.amazon.awssdk</groupId>
            <artifactId>apache5-client</artifactId>
          </exclusion>
          <exclusion>
            <groupId>software.amazon.awssdk</groupId>
            <artifactId>netty-nio-client</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>software.amazon.awssdk</groupId>
        <artifactId>sts</artifactId>
        <version>${aws-sdk.version}</version>
        <exclusions>
          <exclusion>
            <groupId>software.amazon.awssdk</groupId>
            <artifactId>apache-client</artifactId>
          </exclusion>
          <exclusion>
            <groupId>software.amazon.awssdk</groupId>
            <artifactId>apache5-client</artifactId>
          </exclusion>
          <exclusion>
            <groupId>software.amazon.awssdk</groupId>
            <artifactId>netty-nio-client</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>de.siegmar</groupId>
        <artifactId>fastcsv</artifactId>
        <version>${fastcsv.version}</version>
      </dependency>
      <dependency>
        <groupId>com.google.code.gson</groupId>
        <artifactId>gson</artifactId>
        <version>${gson.version}</version>
        <exclusions>
          <exclusion>
            <!-- Needed only at compile time. -->
            <groupId>com.google.errorprone</groupId>
            <artifactId>error_prone_annotations</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>org.hdrhistogram</groupId>
        <artifactId>HdrHistogram</artifactId>
        <version>${hdrhistogram.version}</version>
      </dependency>
      <dependency>
        <groupId>commons-codec</groupId>
        <artifactId>commons-codec</artifactId>
        <version>${commons-codec.version}</version>
      </dependency>
      <dependency>
        <groupId>info.picocli</groupId>
        <artifactId>picocli</artifactId>
        <version>${picocli.version}</version>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-api</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-nop</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
      <dependency>
        <groupId>org.tukaani</groupId>
        <artifactId>xz</artifactId>
        <version>${xz.version}</version>
      </dependency>
      <dependency>
        <groupId>org.junit.jupiter</groupId>
        <artifactId>junit-jupiter</artifactId>
        <version>${junit.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>exec-maven-plugin</artifactId>
          <version>3.8.1</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-dependency-plugin</artifactId>
          <version>3.11.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.5.1</version>
          <configuration>
            <!-- With maven.test.skip, test jars are still created, although empty, so that modules that depend on them can be
                 built. -->
            <skip>false</skip>
          </configuration>
          <executions>
            <execution>
              <id>default-jar</id>
              <configuration>
                <archive>
                  <manifestEntries>
                    <Automatic-Module-Name>${belay.module}</Automatic-Module-Name>
                  </manifestEntries>
                </archive>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-resources-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <!-- This version notices a dependency that an earlier build has changed, which incremental builds rely on. -->
        <version>3.16.0</version>
        <configuration>
          <compilerArgs>
            <!-- Avoid invokedynamic string concatenation, whose first use would add linking time to an owner change. -->
            <arg>-XDstringConcat=inline</arg>
          </compilerArgs>
        </configuration>
      </plugin>
      <plugin>
        <!-- Deletes the jars of earlier builds from an assembly, which would otherwise be packaged too. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-clean-plugin</artifactId>
        <version>3.5.0</version>
        <executions>
          <execution>
            <id>disassemble</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>clean</goal>
            </goals>
            <configuration>
              <excludeDefaultDirectories>true</excludeDefaultDirectories>
              <filesets>
                <fileset>
                  <directory>${project.build.directory}</directory>
                  <includes>
                    <include>*/lib/**/*.jar</include>
                  </includes>
                </fileset>
              </filesets>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <!-- Older versions report nothing if an assumption fails in @BeforeAll. -->
        <version>3.7.0</version>
        <configuration>
          <forkCount>${belay.test.processes}</forkCount>
          <runOrder>alphabetical</runOrder>
          <!-- A media driver touches every page of its counters file at start-up: 48 MB by default, and 11 MB with this
               setting. -->
          <argLine>${belay.jvm.opens} ${belay.jvm.extra} ${belay.test.compiler} ${belay.test.pages} ${belay.test.priority} ${belay.test.agent} ${belay.test.language} -Dchronicle.analytics.disable=true -Dagrona.strict.alignment.checks=false -Daeron.counters.buffer.length=1m -Dsbe.enable.precedence.checks=true</argLine>
          <properties>
            <!-- On a separate thread, even a test that ignores interrupts times out. Only classes that ask for it run in
                 parallel. -->
            <configurationParameters>
              junit.jupiter.execution.timeout.default=${belay.test.timeout}
              junit.jupiter.execution.timeout.thread.mode.default=separate_thread
              junit.jupiter.execution.timeout.threaddump.enabled=true
              junit.jupiter.execution.timeout.mode=disabled_on_debug
              junit.jupiter.execution.parallel.enabled=true
              junit.jupiter.execution.parallel.config.executor-service=fork_join_pool
              junit.jupiter.execution.parallel.config.strategy=fixed
              junit.jupiter.execution.parallel.config.fixed.parallelism=3
              junit.jupiter.execution.parallel.config.fixed.max-pool-size=3
              junit.jupiter.extensions.autodetection.enabled=true
              junit.platform.discovery.issue.severity.critical=warning
            </configurationParameters>
          </properties>
          <environmentVariables>
            <AWS_EC2_METADATA_DISABLED>true</AWS_EC2_METADATA_DISABLED>
          </environmentVariables>
          <trimStackTrace>false</trimStackTrace>
          <!-- These variables of the developer's shell would override a test's configuration, and could name a real journal. -->
          <excludedEnvironmentVariables>
            <excludedEnvironmentVariable>BELAY_AERON_DIR</excludedEnvironmentVariable>
            <excludedEnvironmentVariable>BELAY_DIR</excludedEnvironmentVariable>
            <excludedEnvironmentVariable>BELAY_NODE</excludedEnvironmentVariable>
          </excludedEnvironmentVariables>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>3.8.0</version>
        <executions>
          <execution>
            <id>refuse</id>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <requireMavenVersion>
                  <version>[3.10,)</version>
                </requireMavenVersion>
                <requireJavaVersion>
                  <version>[25,)</version>
                </requireJavaVersion>
                <bannedDependencies>
                  <searchTransitive>true</searchTransitive>
                  <excludes>
                    <exclude>net.openhft:chronicle-analytics</exclude>
                    <exclude>uk.co.real-logic:sbe-tool</exclude>
                    <exclude>org.agrona:agrona</exclude>
                    <exclude>io.aeron:aeron-client</exclude>
                    <exclude>io.aeron:aeron-driver</exclude>
                  </excludes>
                  <includes>
                    <include>org.agrona:agrona:${agrona.version}</include>
                    <include>io.aeron:*:${aeron.version}</include>
                  </includes>
                </bannedDependencies>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- Checks the sources that Maven compiles with -Xlint and Error Prone. scripts/checkstyle adds Checkstyle. scripts/test
           activates this profile, and first deletes the classes of the sources that it wants checked. -->
      <id>lint</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-compiler-plugin</artifactId>
            <!-- As a dependency of this plugin, Error Prone is loaded once. As a javac plugin it would be loaded for each source
                 directory. -->
            <dependencies>
              <dependency>
                <groupId>org.codehaus.plexus</groupId>
                <artifactId>plexus-compiler-javac-errorprone</artifactId>
                <version>2.16.2</version>
              </dependency>
              <dependency>
                <groupId>com.google.errorprone</groupId>
                <artifactId>error_prone_core</artifactId>
                <version>${errorprone.version}</version>
              </dependency>
            </dependencies>
            <configuration>
              <compilerId>javac-with-errorprone</compilerId>
              <compilerArgs combine.children="append">
                <arg>-XDcompilePolicy=simple</arg>
                <arg>--should-stop=ifError=FLOW</arg>
                <arg>-Xlint:all,-processing,-classfile,-this-escape</arg>
                <arg>-Werror</arg>
                <arg>-XepDisableWarningsInGeneratedCode</arg>
                <arg>-XepExcludedPaths:.*/generated-sources/.*|${lint.excluded}</arg>
                <arg>-Xep:DefaultLocale:ERROR</arg>
                <arg>-Xep:StringCaseLocaleUsage:ERROR</arg>
                <arg>-Xep:DefaultCharset:ERROR</arg>
                <!-- A matter of style. A switch on a pattern would also link classes at its first use, on the hot path. -->
                <arg>-Xep:IfChainToSwitch:OFF</arg>
                <!-- These checks take a tenth of the linting time, and apply only to libraries that Belay does not use: Android,
                     AutoValue, Flogger, Guava, javac, Joda-Time, JUnit 3, Mockito, Protocol Buffers, RxJava and Truth. -->
                <arg>-Xep:ASTHelpersSuggestions:OFF</arg> <arg>-Xep:AutoValueSubclassLeaked:OFF</arg>
                <arg>-Xep:ChainedAssertionLosesContext:OFF</arg> <arg>-Xep:DirectInvocationOnMock:OFF</arg>
                <arg>-Xep:DoNotMock:OFF</arg> <arg>-Xep:DoNotMockAutoValue:OFF</arg>
                <arg>-Xep:ExpensiveLenientFormatString:OFF</arg> <arg>-Xep:FloatingPointAssertionWithinEpsilon:OFF</arg>
                <arg>-Xep:FloggerArgumentToString:OFF</arg> <arg>-Xep:FutureTransformAsync:OFF</arg>
                <arg>-Xep:JUnit3TestNotRun:OFF</arg> <arg>-Xep:JodaDateTimeConstants:OFF</arg>
                <arg>-Xep:JodaPlusMinusLong:OFF</arg> <arg>-Xep:JodaToSelf:OFF</arg> <arg>-Xep:JodaWithDurationAddedLong:OFF</arg>
                <arg>-Xep:LenientFormatStringValidation:OFF</arg> <arg>-Xep:LiteProtoToString:OFF</arg>
                <arg>-Xep:MemoizeConstantVisitorStateLookups:OFF</arg> <arg>-Xep:MisformattedTestData:OFF</arg>
                <arg>-Xep:MissingTestCall:OFF</arg> <arg>-Xep:MockNotUsedInProduction:OFF</arg> <arg>-Xep:MockitoUsage:OFF</arg>
                <arg>-Xep:PrivateSecurityContractProtoAccess:OFF</arg> <arg>-Xep:ProtoBuilderReturnValueIgnored:OFF</arg>
                <arg>-Xep:ProtoTruthMixedDescriptors:OFF</arg> <arg>-Xep:RectIntersectReturnValueIgnored:OFF</arg>
                <arg>-Xep:RedundantSetterCall:OFF</arg> <arg>-Xep:RxReturnValueIgnored:OFF</arg>
                <arg>-Xep:ShouldHaveEvenArgs:OFF</arg> <arg>-Xep:TreeToString:OFF</arg> <arg>-Xep:TruthAssertExpected:OFF</arg>
                <arg>-Xep:TruthIncompatibleType:OFF</arg> <arg>-Xep:TypeEquals:OFF</arg>
                <arg>${errorprone.options}</arg>
              </compilerArgs>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- Adds source and Javadoc jars to the libraries that 'scripts/belay client' installs. -->
      <id>client</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-source-plugin</artifactId>
            <version>3.5.0</version>
            <executions>
              <execution>
                <goals>
                  <goal>jar-no-fork</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <!-- Selects the API types and their packages for the Javadoc, and deletes the pages of earlier builds. -->
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-antrun-plugin</artifactId>
            <version>3.2.0</version>
            <executions>
              <execution>
                <phase>prepare-package</phase>
                <goals>
                  <goal>run</goal>
                </goals>
                <configuration>
                  <exportAntProperties>true</exportAntProperties>
                  <target>
                    <delete dir="${project.build.directory}/api"/>
                    <pathconvert property="belay.api.sources" pathsep=",">
                      <fileset dir="${project.build.sourceDirectory}" erroronmissingdir="false">
                        <containsregexp expression="^@PublicApi$"/>
                      </fileset>
                      <fileset dir="${project.build.sourceDirectory}" erroronmissingdir="false" includes="**/package-info.java">
                        <not>
                          <containsregexp expression="^@Internal$"/>
                        </not>
                      </fileset>
                      <map from="${project.build.sourceDirectory}/" to=""/>
                    </pathconvert>
                  </target>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-javadoc-plugin</artifactId>
            <version>3.12.0</version>
            <executions>
              <execution>
                <goals>
                  <goal>jar</goal>
                </goals>
              </execution>
            </executions>
            <configuration>
              <sourceFileIncludes>${belay.api.sources}</sourceFileIncludes>
              <outputDirectory>${project.build.directory}/api</outputDirectory>
              <staleDataPath>${project.build.directory}/api/inputs.txt</staleDataPath>
              <!-- Uses the class path, although the jars have module names. -->
              <legacyMode>true</legacyMode>
              <additionalDependencies>
                <!-- Supplies the internal types. If they are on the source path, javadoc may fail on some records. -->
                <additionalDependency>
                  <groupId>${project.groupId}</groupId>
                  <artifactId>${project.artifactId}</artifactId>
                  <version>${project.version}</version>
                </additionalDependency>
              </additionalDependencies>
              <!-- Javadoc need not repeat what a signature already says. -->
              <doclint>all,-missing</doclint>
              <failOnWarnings>true</failOnWarnings>
              <quiet>true</quiet>
              <notimestamp>true</notimestamp>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- These modules depend on the test jars of other modules. -->
      <id>with-test-kit</id>
      <activation>
        <property>
          <name>!maven.test.skip</name>
        </property>
      </activation>
      <modules>
        <module>bench/jmh</module>
        <module>bench/simulator</module>
        <module>bench/system-tests</module>
        <module>bench/architecture</module>
      </modules>
    </profile>
  </profiles>
</project>
