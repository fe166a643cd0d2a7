<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.belay</groupId>
    <artifactId>belay-engine</artifactId>
    <version>0.4.0</version>
    <relativePath>../pom.xml</relativePath>
  </parent>
  <artifactId>belay-testkit</artifactId>
  <name>Belay :: engine :: test kit</name>

  <properties>
    <belay.module>belay.testkit</belay.module>
  </properties>

  <dependencies>
    <dependency>
      <!-- Declared directly, because Maven prefers the version nearest to the application. -->
      <groupId>org.agrona</groupId>
      <artifactId>agrona</artifactId>
    </dependency>
    <dependency>
      <groupId>io.belay</groupId>
      <artifactId>belay-runner</artifactId>
    </dependency>
    <dependency>
      <groupId>io.belay</groupId>
      <artifactId>belay-node</artifactId>
      <exclusions>
        <exclusion>
          <!-- It could replace the logging of the application's tests. -->
          <groupId>org.slf4j</groupId>
          <artifactId>slf4j-nop</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.aeron</groupId>
      <artifactId>aeron-driver</artifactId>
    </dependency>
    <dependency>
      <groupId>io.belay</groupId>
      <artifactId>belay-transport</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.belay</groupId>
      <artifactId>belay-node</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <!-- An open-source matching engine, which ExchangeCoreTest runs as a state machine. -->
      <groupId>exchange.core2</groupId>
      <artifactId>exchange-core</artifactId>
      <version>${exchange-core.version}</version>
      <scope>test</scope>
      <!-- Its old versions of these libraries would replace Belay's. -->
      <exclusions>
        <exclusion>
          <groupId>net.openhft</groupId>
          <artifactId>*</artifactId>
        </exclusion>
        <exclusion>
          <groupId>net.java.dev.jna</groupId>
          <artifactId>*</artifactId>
        </exclusion>
        <exclusion>
          <groupId>org.agrona</groupId>
          <artifactId>agrona</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- The manifest lists the dependencies, so this jar alone suffices on a class path if they are next to it. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive>
            <manifestEntries>
              <Class-Path>belay-runner-${project.version}.jar belay-node-${project.version}.jar</Class-Path>
            </manifestEntries>
          </archive>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
