<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>org.waggle</groupId><artifactId>waggle</artifactId><version>${revision}</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>waggle-sql</artifactId>
  <name>Waggle SQL</name>
  <description>Text-to-SQL: an environment and a reward that query DuckDB, SQLite or a JDBC database</description>

  <dependencies>
    <dependency><groupId>org.waggle</groupId><artifactId>waggle-common</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-core</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>dev.failsafe</groupId><artifactId>failsafe</artifactId></dependency>
    <dependency><groupId>org.duckdb</groupId><artifactId>duckdb_jdbc</artifactId><version>${duckdb.version}</version></dependency>
    <dependency><groupId>org.xerial</groupId><artifactId>sqlite-jdbc</artifactId><version>${sqlite.version}</version></dependency>
    <dependency><groupId>org.apache.hadoop</groupId><artifactId>hadoop-client-api</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.apache.hadoop</groupId><artifactId>hadoop-client-runtime</artifactId><scope>test</scope></dependency>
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
