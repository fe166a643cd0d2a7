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
  <artifactId>belay-fanout</artifactId>
  <name>Belay :: engine :: fanout</name>

  <properties>
    <belay.module>belay.fanout</belay.module>
  </properties>

  <dependencies>
    <dependency>
      <!-- Declared directly, because Maven prefers the version nearest to the application. -->
      <groupId>org.agrona</groupId>
      <artifactId>agrona</artifactId>
    </dependency>
    <dependency>
      <groupId>io.belay</groupId>
      <artifactId>belay-journal</artifactId>
    </dependency>
    <dependency>
      <groupId>io.belay</groupId>
      <artifactId>belay-transport</artifactId>
    </dependency>
    <dependency>
      <groupId>io.belay</groupId>
      <artifactId>belay-media-driver</artifactId>
    </dependency>
    <dependency>
      <groupId>io.belay</groupId>
      <artifactId>belay-journal</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.belay</groupId>
      <artifactId>belay-transport</artifactId>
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
            <manifest>
              <addClasspath>true</addClasspath>
            </manifest>
            <manifestEntries>
              <!-- An installation has Aeron and Agrona in this jar. -->
              <Class-Path>aeron-all-${aeron.version}.jar</Class-Path>
            </manifestEntries>
          </archive>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
