<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>org.waggle</groupId><artifactId>waggle</artifactId><version>${revision}</version></parent>
  <artifactId>waggle-common</artifactId>
  <name>Waggle Common</name>
  <description>Vocabulary, recipe, SPI, Arrow codecs, checkpoint format, failures: no Spark, no tensors</description>

  <dependencies>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>commons-codec</groupId><artifactId>commons-codec</artifactId></dependency>
    <dependency><groupId>org.apache.commons</groupId><artifactId>commons-text</artifactId></dependency>
    <dependency><groupId>com.google.guava</groupId><artifactId>guava</artifactId></dependency>
    <!-- Its node tree has the line numbers for recipe errors. -->
    <dependency><groupId>org.yaml</groupId><artifactId>snakeyaml</artifactId></dependency>
    <dependency><groupId>commons-io</groupId><artifactId>commons-io</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>

    <!-- Provided by Spark at run time. -->
    <dependency><groupId>org.apache.hadoop</groupId><artifactId>hadoop-client-api</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.apache.arrow</groupId><artifactId>arrow-vector</artifactId><scope>provided</scope></dependency>
    <!-- Parses Arrow message headers in batches from untrusted peers. -->
    <dependency><groupId>org.apache.arrow</groupId><artifactId>arrow-format</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>com.google.flatbuffers</groupId><artifactId>flatbuffers-java</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.apache.arrow</groupId><artifactId>arrow-memory-core</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.apache.arrow</groupId><artifactId>arrow-memory-netty</artifactId><scope>provided</scope></dependency>
    <!-- The relocated dependencies of hadoop-client-api. -->
    <dependency><groupId>org.apache.hadoop</groupId><artifactId>hadoop-client-runtime</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
