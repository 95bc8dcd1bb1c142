<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>org.waggle</groupId><artifactId>waggle</artifactId><version>${revision}</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>waggle-curation</artifactId>
  <name>Waggle Curation</name>
  <description>Finds doubtful labels in preference data, and weaknesses of rewards</description>

  <dependencies>
    <dependency><groupId>org.waggle</groupId><artifactId>waggle-common</artifactId></dependency>
    <dependency><groupId>org.waggle</groupId><artifactId>waggle-executor</artifactId></dependency>
    <dependency><groupId>org.waggle</groupId><artifactId>waggle-driver</artifactId></dependency>
    <!-- For the filters of PF-PPO. -->
    <dependency><groupId>org.waggle</groupId><artifactId>waggle-research</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>org.apache.hadoop</groupId><artifactId>hadoop-client-api</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.apache.spark</groupId><artifactId>spark-core_${scala.binary.version}</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.apache.spark</groupId><artifactId>spark-sql_${scala.binary.version}</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.waggle</groupId><artifactId>waggle-driver</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
  </dependencies>
</project>
