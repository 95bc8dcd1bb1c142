<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>org.waggle</groupId><artifactId>waggle</artifactId><version>${revision}</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>waggle-remote</artifactId>
  <name>Waggle Remote Environments</name>
  <description>Environments on OpenEnv servers, and tools of MCP servers</description>

  <dependencies>
    <dependency><groupId>org.waggle</groupId><artifactId>waggle-common</artifactId></dependency>
    <dependency><groupId>org.waggle</groupId><artifactId>waggle-executor</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>io.modelcontextprotocol.sdk</groupId><artifactId>mcp-core</artifactId></dependency>
    <dependency><groupId>io.modelcontextprotocol.sdk</groupId><artifactId>mcp-json-jackson2</artifactId></dependency>
    <dependency><groupId>io.projectreactor</groupId><artifactId>reactor-core</artifactId></dependency>
    <dependency><groupId>org.reactivestreams</groupId><artifactId>reactive-streams</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
  </dependencies>

  <profiles>
    <!-- Deactivates the next profile, since a build without tests has no test jar. -->
    <profile><id>quick</id></profile>
    <!-- The executor's test fixtures. The profile servers deactivates this one too, and so repeats them. -->
    <profile>
      <id>fixtures</id>
      <activation><activeByDefault>true</activeByDefault></activation>
      <dependencies>
        <dependency><groupId>org.waggle</groupId><artifactId>waggle-executor</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
      </dependencies>
    </profile>
    <!-- Against the real servers: mvn verify -Dwaggle.servers=PYTHON, a Python with mcp and openenv -->
    <profile>
      <id>servers</id>
      <activation><property><name>waggle.servers</name></property></activation>
      <dependencies>
        <dependency><groupId>org.waggle</groupId><artifactId>waggle-executor</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
      </dependencies>
      <build>
        <plugins>
          <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-failsafe-plugin</artifactId>
            <executions>
              <execution>
                <id>servers</id>
                <goals><goal>integration-test</goal><goal>verify</goal></goals>
                <configuration>
                  <includes><include>**/*OnServer.java</include></includes>
                  <systemPropertyVariables><waggle.servers>${waggle.servers}</waggle.servers></systemPropertyVariables>
                </configuration>
              </execution>
            </executions></plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
