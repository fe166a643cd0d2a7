<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.belay</groupId>
    <artifactId>belay</artifactId>
    <version>0.4.0</version>
    <relativePath>../pom.xml</relativePath>
  </parent>
  <artifactId>belay-engine</artifactId>
  <packaging>pom</packaging>
  <name>Belay :: engine</name>

  <modules>
    <module>clock</module>
    <module>client</module>
    <module>replication</module>
    <module>fanout</module>
    <module>files</module>
    <module>runner</module>
    <module>kv/client</module>
    <module>kv/store</module>
    <module>coordination</module>
    <module>coordination/relocation</module>
    <module>node</module>
    <module>testkit</module>
    <module>redis</module>
    <module>cli</module>
  </modules>
</project>
