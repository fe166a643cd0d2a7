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
  <artifactId>belay-replication</artifactId>
  <name>Belay :: engine :: replication</name>
  <properties>
    <belay.module>belay.replication</belay.module>
    <belay.test.processes>2</belay.test.processes>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.belay</groupId>
      <artifactId>belay-sbe-schemas</artifactId>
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
      <artifactId>belay-clock</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-nop</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.belay</groupId>
      <artifactId>belay-sbe-schemas</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.belay</groupId>
      <artifactId>belay-transport</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.belay</groupId>
      <artifactId>belay-fanout</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
