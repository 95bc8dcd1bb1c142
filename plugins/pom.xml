<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>org.waggle</groupId><artifactId>waggle</artifactId><version>${revision}</version></parent>
  <artifactId>waggle-plugins</artifactId>
  <packaging>pom</packaging>
  <name>Waggle Plugins</name>
  <description>Waggle with the plugins that come with it: what the launcher, the application jar and the integration tests run</description>

  <!-- A new plugin is named twice, here and below; nowhere else. -->
  <modules>
    <module>agents</module>
    <module>code</module>
    <module>curation</module>
    <module>explore</module>
    <module>flow</module>
    <module>gym</module>
    <module>ml</module>
    <module>remote</module>
    <module>research</module>
    <module>search</module>
    <module>service</module>
    <module>sql</module>
    <module>testbeds</module>
    <module>trackers</module>
    <module>vision</module>
  </modules>

  <dependencies>
    <dependency><groupId>org.waggle</groupId><artifactId>waggle-driver</artifactId></dependency>
    <dependency><groupId>org.waggle</groupId><artifactId>waggle-agents</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.waggle</groupId><artifactId>waggle-code</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.waggle</groupId><artifactId>waggle-curation</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.waggle</groupId><artifactId>waggle-explore</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.waggle</groupId><artifactId>waggle-flow</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.waggle</groupId><artifactId>waggle-gym</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.waggle</groupId><artifactId>waggle-ml</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.waggle</groupId><artifactId>waggle-remote</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.waggle</groupId><artifactId>waggle-research</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.waggle</groupId><artifactId>waggle-search</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.waggle</groupId><artifactId>waggle-service</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.waggle</groupId><artifactId>waggle-sql</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.waggle</groupId><artifactId>waggle-testbeds</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.waggle</groupId><artifactId>waggle-trackers</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.waggle</groupId><artifactId>waggle-vision</artifactId><version>${project.version}</version></dependency>
    <!-- Not packaged; declared so that shared libraries resolve to Spark's versions. -->
    <dependency><groupId>org.apache.spark</groupId><artifactId>spark-core_${scala.binary.version}</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.apache.spark</groupId><artifactId>spark-sql_${scala.binary.version}</artifactId><scope>provided</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId>
        <!-- The class path of the `waggle` launcher: our jars, their dependencies, and Spark's. -->
        <executions>
          <execution>
            <id>class-path-ours</id>
            <phase>package</phase>
            <goals><goal>build-classpath</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <includeGroupIds>org.waggle</includeGroupIds>
              <outputFile>${project.build.directory}/classpath/ours</outputFile>
            </configuration>
          </execution>
          <execution>
            <id>class-path-along</id>
            <phase>package</phase>
            <goals><goal>build-classpath</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <excludeGroupIds>org.waggle</excludeGroupIds>
              <outputFile>${project.build.directory}/classpath/along</outputFile>
            </configuration>
          </execution>
          <execution>
            <id>class-path-spark</id>
            <phase>package</phase>
            <goals><goal>build-classpath</goal></goals>
            <configuration>
              <includeScope>provided</includeScope>
              <outputFile>${project.build.directory}/classpath/spark</outputFile>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
