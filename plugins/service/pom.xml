<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>org.waggle</groupId><artifactId>waggle</artifactId><version>${revision}</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>waggle-service</artifactId>
  <name>Waggle Service</name>
  <description>Answers the Python package, in classic sessions and as a Spark Connect server</description>

  <dependencies>
    <dependency><groupId>org.waggle</groupId><artifactId>waggle-common</artifactId></dependency>
    <dependency><groupId>org.waggle</groupId><artifactId>waggle-executor</artifactId></dependency>
    <dependency><groupId>org.waggle</groupId><artifactId>waggle-driver</artifactId></dependency>
    <dependency><groupId>org.waggle</groupId><artifactId>waggle-ml</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>commons-codec</groupId><artifactId>commons-codec</artifactId></dependency>
    <dependency><groupId>org.apache.hadoop</groupId><artifactId>hadoop-client-api</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.apache.spark</groupId><artifactId>spark-core_${scala.binary.version}</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.apache.spark</groupId><artifactId>spark-sql_${scala.binary.version}</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.apache.spark</groupId><artifactId>spark-mllib_${scala.binary.version}</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>jakarta.servlet</groupId><artifactId>jakarta.servlet-api</artifactId><version>${servlet.version}</version><scope>provided</scope></dependency>
  </dependencies>
  <profiles>
    <!-- Only Spark 4 can serve, and Spark 3.5 has another servlet API. -->
    <profile>
      <id>spark-3.5</id>
      <build><plugins>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-compiler-plugin</artifactId>
          <configuration><excludes><exclude>**/AccessFilter.java</exclude><exclude>**/RunsServlet.java</exclude><exclude>**/YarnUi.java</exclude></excludes></configuration></plugin>
      </plugins></build>
    </profile>
  </profiles>
</project>
