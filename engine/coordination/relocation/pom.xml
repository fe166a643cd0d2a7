<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.belay</groupId>
    <artifactId>belay-engine</artifactId>
    <version>0.4.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>belay-cluster</artifactId>
  <packaging>pom</packaging>
  <name>Belay :: engine :: relocation of belay-cluster</name>

  <distributionManagement>
    <relocation>
      <artifactId>belay-coordination</artifactId>
      <message>belay-cluster is now part of belay-coordination.</message>
    </relocation>
  </distributionManagement>
</project>
