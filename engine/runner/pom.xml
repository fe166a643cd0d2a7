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
  <artifactId>belay-runner</artifactId>
  <name>Belay :: engine :: runner</name>

  <properties>
    <belay.module>belay.runner</belay.module>
  </properties>

  <dependencies>
    <dependency>
      <!-- Declared directly, because Maven prefers the version nearest to the application. -->
      <groupId>org.agrona</groupId>
      <artifactId>agrona</artifactId>
    </dependency>
    <dependency>
      <groupId>io.belay</groupId>
      <artifactId>belay-client</artifactId>
    </dependency>
    <dependency>
      <groupId>io.belay</groupId>
      <artifactId>belay-fanout</artifactId>
    </dependency>
    <dependency>
      <groupId>io.belay</groupId>
      <artifactId>belay-transport</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.belay</groupId>
      <artifactId>belay-sbe-schemas</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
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
              <Class-Path>belay-client-${project.version}.jar belay-fanout-${project.version}.jar</Class-Path>
            </manifestEntries>
          </archive>
        </configuration>
        <executions>
          <execution>
            <goals>
              <goal>test-jar</goal>
            </goals>
            <configuration>
              <!-- Only the classes that the simulator needs; the tests themselves are not shared. -->
              <includes>
                <include>io/belay/runner/Simulated*</include>
              </includes>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
