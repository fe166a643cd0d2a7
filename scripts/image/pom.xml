<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <!-- Not a module of the build. The script in this directory lays out the image layers, and uses this POM to have Jib pack
       them. -->
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.belay</groupId>
  <artifactId>belay-image</artifactId>
  <version>0</version>

  <build>
    <directory>${image.work}/jib</directory>
    <outputDirectory>${image.work}/no-classes</outputDirectory>
    <plugins>
      <plugin>
        <groupId>com.google.cloud.tools</groupId>
        <artifactId>jib-maven-plugin</artifactId>
        <version>3.5.4</version>
        <configuration>
          <from>
            <image>${image.base}</image>
            <platforms>
              <platform>
                <os>linux</os>
                <architecture>${image.architecture}</architecture>
              </platform>
            </platforms>
          </from>
          <to>
            <image>belay:${image.version}</image>
          </to>
          <container>
            <entrypoint>/usr/share/belay/bin/belay</entrypoint>
            <user>10001:10001</user>
            <workingDirectory>/var/lib/belay</workingDirectory>
            <creationTime>${image.time}</creationTime>
            <labels>
              <org.opencontainers.image.title>Belay</org.opencontainers.image.title>
              <org.opencontainers.image.version>${image.version}</org.opencontainers.image.version>
            </labels>
          </container>
          <extraDirectories>
            <paths>
              <path>${image.work}/system</path>
              <path>${image.work}/belay</path>
            </paths>
            <!-- Jib ignores the file modes on disk, and makes root the owner of all files. -->
            <permissions>
              <permission>
                <file>**/{bin/*,ld-*,jspawnhelper}</file>
                <mode>755</mode>
              </permission>
              <permission>
                <file>{/tmp,/var/lib/belay}</file>
                <mode>777</mode>
              </permission>
            </permissions>
          </extraDirectories>
          <outputPaths>
            <tar>${image.work}/image.tar</tar>
          </outputPaths>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
