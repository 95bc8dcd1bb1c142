<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>org.waggle</groupId><artifactId>waggle</artifactId><version>${revision}</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>waggle-research</artifactId>
  <name>Waggle Research</name>
  <description>Experimental components and methods, each from a single paper</description>

  <dependencies>
    <dependency><groupId>org.waggle</groupId><artifactId>waggle-common</artifactId></dependency>
    <dependency><groupId>org.waggle</groupId><artifactId>waggle-executor</artifactId></dependency>
    <dependency><groupId>org.apache.commons</groupId><artifactId>commons-math3</artifactId><version>${commons-math.version}</version><scope>provided</scope></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
  </dependencies>

  <profiles>
    <!-- Deactivates the next profile, since a build without tests has no test jar. -->
    <profile><id>quick</id></profile>
    <!-- The contract tests of the extension points. -->
    <profile>
      <id>contracts</id>
      <activation><activeByDefault>true</activeByDefault></activation>
      <dependencies>
        <dependency><groupId>org.waggle</groupId><artifactId>waggle-executor</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
