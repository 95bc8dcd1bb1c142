<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>org.waggle</groupId><artifactId>waggle</artifactId><version>${revision}</version></parent>
  <artifactId>waggle-application</artifactId>
  <name>Waggle Application</name>
  <description>What spark-submit takes: one jar of our modules and what Spark doesn't bring; libtorch and DuckDB come apart</description>

  <properties><jar.suffix/></properties>

  <dependencies>
    <dependency><groupId>org.waggle</groupId><artifactId>waggle-plugins</artifactId><version>${project.version}</version><type>pom</type></dependency>
    <!-- Not packaged; declared so that shared libraries resolve to Spark's versions. -->
    <dependency><groupId>org.apache.spark</groupId><artifactId>spark-core_${scala.binary.version}</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.apache.spark</groupId><artifactId>spark-sql_${scala.binary.version}</artifactId><scope>provided</scope></dependency>
  </dependencies>

  <build>
    <finalName>waggle${jar.suffix}</finalName>
    <resources>
      <resource><directory>..</directory><includes><include>LICENSE</include><include>NOTICE</include></includes><targetPath>META-INF</targetPath></resource>
    </resources>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>natives</id>
            <phase>package</phase>
            <goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <includeArtifactIds>pytorch-native-cpu,duckdb_jdbc</includeArtifactIds>
              <outputDirectory>${project.build.directory}/native</outputDirectory>
            </configuration>
          </execution>
          <execution>
            <!-- This module has no classes of its own to analyze. -->
            <id>declared-is-used</id>
            <configuration><skip>true</skip></configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId>
        <!-- Otherwise the previous shaded jar, with its stale classes, would be reused as input. -->
        <configuration><forceCreation>true</forceCreation></configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-shade-plugin</artifactId>
        <executions>
          <execution>
            <phase>package</phase>
            <goals><goal>shade</goal></goals>
            <configuration>
              <createDependencyReducedPom>false</createDependencyReducedPom>
              <artifactSet>
                <excludes>
                  <!-- Spark ships these, and its class path comes first. -->
                  <exclude>com.fasterxml.jackson.core</exclude>
                  <exclude>org.yaml</exclude>
                  <exclude>org.slf4j</exclude>
                  <exclude>com.google.code.gson</exclude>
                  <exclude>commons-codec</exclude>
                  <exclude>com.google.guava</exclude>
                  <exclude>commons-io</exclude>
                  <exclude>org.jline</exclude>
                  <exclude>org.apache.commons:commons-compress</exclude>
                  <exclude>org.apache.commons:commons-text</exclude>
                  <!-- Compile-time annotations. -->
                  <exclude>org.jspecify</exclude>
                  <!-- These ship as separate jars. -->
                  <exclude>ai.djl.pytorch:pytorch-native-cpu</exclude>
                  <exclude>org.duckdb</exclude>
                </excludes>
              </artifactSet>
              <relocations>
                <relocation><pattern>org.apache.arrow.compression</pattern><shadedPattern>org.waggle.shaded.arrow.compression</shadedPattern></relocation>
              </relocations>
              <filters>
                <!-- Spark's own Arrow must not discover our copy. -->
                <filter>
                  <artifact>org.apache.arrow:arrow-compression</artifact>
                  <includes><include>org/apache/arrow/compression/**</include></includes>
                </filter>
                <!-- SQLite's libraries only for the platforms that libtorch has. -->
                <filter>
                  <artifact>org.xerial:sqlite-jdbc</artifact>
                  <includes>
                    <include>**/*.class</include>
                    <include>*.properties</include>
                    <include>META-INF/services/**</include>
                    <include>org/sqlite/native/Linux/x86_64/**</include>
                    <include>org/sqlite/native/Linux/aarch64/**</include>
                    <include>org/sqlite/native/Mac/aarch64/**</include>
                  </includes>
                  <excludes><exclude>META-INF/versions/**</exclude></excludes>
                </filter>
                <filter>
                  <artifact>*:*</artifact>
                  <excludes>
                    <exclude>META-INF/*.SF</exclude>
                    <exclude>META-INF/*.DSA</exclude>
                    <exclude>META-INF/*.RSA</exclude>
                    <exclude>META-INF/MANIFEST.MF</exclude>
                    <exclude>META-INF/INDEX.LIST</exclude>
                    <exclude>META-INF/maven/**</exclude>
                    <exclude>**/module-info.class</exclude>
                    <!-- Waggle does not run on Windows. -->
                    <exclude>**/win-x86_64/**</exclude>
                  </excludes>
                </filter>
              </filters>
              <transformers>
                <!-- Merges the service files of plugins and engines. -->
                <transformer implementation="org.apache.maven.plugins.shade.resource.ServicesResourceTransformer"/>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ManifestResourceTransformer">
                  <mainClass>org.waggle.driver.cli.Main</mainClass>
                </transformer>
              </transformers>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- Coverage is measured in the modules that own the classes. -->
      <plugin><groupId>org.jacoco</groupId><artifactId>jacoco-maven-plugin</artifactId><configuration><skip>true</skip></configuration></plugin>
    </plugins>
  </build>

  <profiles>
    <!-- Adds to the parent's profile: the jar of the earlier build stays as it is. -->
    <profile>
      <id>built</id>
      <build>
        <plugins>
          <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId>
            <executions><execution><id>default-jar</id><phase>none</phase></execution></executions></plugin>
          <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-shade-plugin</artifactId>
            <executions><execution><id>default</id><phase>none</phase></execution></executions></plugin>
        </plugins>
      </build>
    </profile>
    <!-- Spark 3.5 has no JLine 3, and a Gson that is too old for DJL: its jar bundles both. -->
    <profile>
      <id>spark-3.5</id>
      <properties><jar.suffix>-spark3.5</jar.suffix></properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId><artifactId>maven-shade-plugin</artifactId>
            <executions>
              <execution>
                <configuration>
                  <artifactSet>
                    <excludes combine.self="override">
                      <exclude>com.fasterxml.jackson.core</exclude>
                      <exclude>org.yaml</exclude>
                      <exclude>org.slf4j</exclude>
                      <exclude>commons-codec</exclude>
                      <exclude>com.google.guava</exclude>
                      <exclude>commons-io</exclude>
                      <exclude>org.apache.commons</exclude>
                      <exclude>org.jspecify</exclude>
                      <exclude>ai.djl.pytorch:pytorch-native-cpu</exclude>
                      <exclude>org.duckdb</exclude>
                    </excludes>
                  </artifactSet>
                  <relocations combine.children="append">
                    <relocation><pattern>com.google.gson</pattern><shadedPattern>org.waggle.shaded.gson</shadedPattern></relocation>
                  </relocations>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- libtorch unpacked, for deploy/Dockerfile: mvn package -Pimage, for GPUs with -Dlibtorch=cuda -->
    <profile>
      <id>image</id>
      <properties><libtorch>cpu</libtorch></properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId>
            <executions>
              <execution>
                <id>libtorch</id>
                <phase>package</phase>
                <goals><goal>unpack</goal></goals>
                <configuration>
                  <artifactItems><artifactItem>
                    <groupId>ai.djl.pytorch</groupId><artifactId>pytorch-native-${libtorch}</artifactId><version>${pytorch.version}</version><classifier>${platform}</classifier>
                    <includes>pytorch/${libtorch}/${platform}/*</includes>
                    <fileMappers><org.codehaus.plexus.components.io.filemappers.FlattenFileMapper/></fileMappers>
                  </artifactItem></artifactItems>
                  <outputDirectory>${project.build.directory}/native/${libtorch}</outputDirectory>
                  <markersDirectory>${project.build.directory}/image-markers</markersDirectory>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- JavaCPP's CUDA 12 build, which is published as a Maven artifact; DJL calls this flavor cu128. -->
    <profile>
      <id>cuda</id>
      <activation><property><name>libtorch</name><value>cuda</value></property></activation>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId>
            <executions>
              <execution>
                <id>libtorch</id>
                <configuration>
                  <artifactItems combine.self="override">
                    <artifactItem>
                      <groupId>org.bytedeco</groupId><artifactId>pytorch</artifactId><version>${pytorch.version}-1.5.12</version><classifier>linux-x86_64-gpu</classifier>
                      <!-- DJL loads every file in the folder, so JavaCPP's binding is left out. -->
                      <includes>**/libtorch*.so,**/libc10*.so,**/libgomp*</includes>
                      <fileMappers><org.codehaus.plexus.components.io.filemappers.FlattenFileMapper/></fileMappers>
                    </artifactItem>
                    <artifactItem>
                      <groupId>org.bytedeco</groupId><artifactId>openblas</artifactId><version>0.3.30-1.5.12</version><classifier>linux-x86_64</classifier>
                      <includes>**/libopenblas.so.0,**/libgfortran.so.5,**/libquadmath.so.0</includes>
                      <fileMappers><org.codehaus.plexus.components.io.filemappers.FlattenFileMapper/></fileMappers>
                    </artifactItem>
                  </artifactItems>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
