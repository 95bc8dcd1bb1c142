<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>org.waggle</groupId>
  <artifactId>waggle</artifactId>
  <version>${revision}</version>
  <packaging>pom</packaging>
  <name>Waggle</name>
  <description>Reinforcement-learning post-training of language models on Apache Spark</description>
  <licenses>
    <license><name>Apache-2.0</name><url>https://www.apache.org/licenses/LICENSE-2.0</url></license>
  </licenses>

  <modules>
    <module>common</module>
    <module>executor</module>
    <module>driver</module>
    <module>plugins</module>
    <module>application</module>
    <module>integration-tests</module>
  </modules>

  <properties>
    <!-- Waggle's version. The jars and both Python packages take it from here. -->
    <revision>0.3.0</revision>
    <!-- The jars run on the Java that a cluster has, which is 17 for Spark 3.5. -->
    <maven.compiler.release>17</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <!-- Fixed for reproducible builds. -->
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>

    <spark.version>4.3.0</spark.version>
    <!-- These follow Spark: what its 4.3.0 distribution ships. Change them together with spark.version. -->
    <scala.binary.version>2.13</scala.binary.version>
    <scala.version>2.13.18</scala.version>
    <hadoop.version>3.5.0</hadoop.version>
    <!-- The version that hadoop-aws is built with; only for S3A tests. -->
    <aws.version>2.35.4</aws.version>
    <arrow.version>19.0.0</arrow.version>
    <commons-codec.version>1.22.0</commons-codec.version>
    <commons-compress.version>1.28.0</commons-compress.version>
    <commons-io.version>2.22.0</commons-io.version>
    <commons-math.version>3.6.1</commons-math.version>
    <commons-text.version>1.15.0</commons-text.version>
    <flatbuffers.version>25.2.10</flatbuffers.version>
    <guava.version>33.6.0-jre</guava.version>
    <jackson.version>2.21.2</jackson.version>
    <kryo.version>4.0.3</kryo.version>
    <parquet.version>1.17.0</parquet.version>
    <univocity.version>2.9.1</univocity.version>
    <zstd.version>1.5.7-7</zstd.version>
    <slf4j.version>2.0.17</slf4j.version>
    <snakeyaml.version>2.5</snakeyaml.version>
    <metrics.version>4.2.37</metrics.version>
    <servlet.version>6.0.0</servlet.version>
    <!-- The sources that are written for the other Spark's servlet API. -->
    <servlet.foreign>**/JavaxOwnerFilter.java</servlet.foreign>
    <log4j.version>2.25.4</log4j.version>

    <djl.version>0.36.0</djl.version>
    <pytorch.version>2.7.1</pytorch.version>
    <!-- DJL's name of the libtorch platform. The profiles below detect it; override it with -Dplatform=linux-aarch64. -->
    <platform>linux-x86_64</platform>
    <waggle.kernels.skip>false</waggle.kernels.skip>
    <picocli.version>4.7.7</picocli.version>
    <!-- Arbitrary-precision real and complex arithmetic, for the math reward. -->
    <apfloat.version>1.16.0</apfloat.version>
    <!-- Retries with backoff. -->
    <failsafe.version>3.3.2</failsafe.version>
    <!-- Linear-time regular expressions, since they run on the policy's output. -->
    <re2j.version>1.9</re2j.version>
    <!-- 2.x and later want Jackson 3; Spark ships 2. -->
    <json-schema.version>1.5.9</json-schema.version>
    <duckdb.version>2.0.1.0</duckdb.version>
    <sqlite.version>3.55.0.0</sqlite.version>
    <mcp.version>2.2.1</mcp.version>
    <!-- What the MCP SDK brings. -->
    <reactor.version>3.9.1</reactor.version>
    <reactive-streams.version>1.0.4</reactive-streams.version>
    <progressbar.version>0.10.2</progressbar.version>
    <!-- Matches progressbar's dependency. -->
    <jline.version>3.29.0</jline.version>
    <jspecify.version>1.0.1</jspecify.version>

    <junit.version>6.1.3</junit.version>
    <assertj.version>3.27.7</assertj.version>
    <archunit.version>1.5.1</archunit.version>
    <testcontainers.version>2.0.5</testcontainers.version>
    <!-- Matches Testcontainers' dependency. -->
    <docker-java.version>3.7.1</docker-java.version>
    <!-- Helm as a native library, for the chart's tests. -->
    <helm.version>0.0.21</helm.version>
    <!-- Matches Spark's dependency. -->
    <protobuf.version>4.33.0</protobuf.version>

    <errorprone.version>2.54.0</errorprone.version>
    <nullaway.version>0.14.4</nullaway.version>
    <palantir.version>2.103.0</palantir.version>
    <checkstyle.version>14.6.0</checkstyle.version>

    <!-- Coverage slows every test down; -Djacoco.skip=false measures it. -->
    <jacoco.skip>true</jacoco.skip>
    <!-- Most tests keep one core busy. Each JVM has one Spark context and one System.out, so threads would not do. -->
    <forkCount>2</forkCount>
    <!-- mvn verify runs the tests without these tags. The profiles unit, integration, faults and scale run the others. -->
    <unit.tags>!slow</unit.tags>
    <integration.tags>!(faults | slow | scale)</integration.tags>
    <!-- Set by JaCoCo when it runs; empty when it is skipped. -->
    <argLine/>
    <!-- What Spark's JavaModuleOptions gives its own processes; the launcher `waggle` has the same list. -->
    <spark.java.options>-XX:+IgnoreUnrecognizedVMOptions
      --add-opens=java.base/java.lang=ALL-UNNAMED
      --add-opens=java.base/java.lang.invoke=ALL-UNNAMED
      --add-opens=java.base/java.lang.reflect=ALL-UNNAMED
      --add-opens=java.base/java.io=ALL-UNNAMED
      --add-opens=java.base/java.net=ALL-UNNAMED
      --add-opens=java.base/java.nio=ALL-UNNAMED
      --add-opens=java.base/java.util=ALL-UNNAMED
      --add-opens=java.base/java.util.concurrent=ALL-UNNAMED
      --add-opens=java.base/java.util.concurrent.atomic=ALL-UNNAMED
      --add-opens=java.base/jdk.internal.ref=ALL-UNNAMED
      --add-opens=java.base/sun.nio.ch=ALL-UNNAMED
      --add-opens=java.base/sun.nio.cs=ALL-UNNAMED
      --add-opens=java.base/sun.util.calendar=ALL-UNNAMED
      --add-opens=java.security.jgss/sun.security.krb5=ALL-UNNAMED
      --enable-native-access=ALL-UNNAMED
      --sun-misc-unsafe-memory-access=allow
      -Dio.netty.tryReflectionSetAccessible=true
      -Dio.netty.allocator.type=pooled</spark.java.options>
    <!-- Tests end before the optimizing compiler has paid for itself, and verifying Spark's bytecode slows every start.
         The heap and the space for classes start large, because each growth takes a full collection. -->
    <test.java.options>-XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote -XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=256m -XX:+UseSerialGC -Xms768m -XX:MetaspaceSize=384m -XX:+UseTransparentHugePages -Duser.timezone=UTC -Duser.language=en -Duser.country=US -Xmx2g ${spark.java.options}</test.java.options>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency><groupId>org.waggle</groupId><artifactId>waggle-common</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.waggle</groupId><artifactId>waggle-executor</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.waggle</groupId><artifactId>waggle-driver</artifactId><version>${project.version}</version></dependency>

      <dependency><groupId>com.fasterxml.jackson</groupId><artifactId>jackson-bom</artifactId><version>${jackson.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>org.junit</groupId><artifactId>junit-bom</artifactId><version>${junit.version}</version><type>pom</type><scope>import</scope></dependency>

      <dependency><groupId>org.apache.spark</groupId><artifactId>spark-core_${scala.binary.version}</artifactId><version>${spark.version}</version></dependency>
      <dependency><groupId>org.apache.spark</groupId><artifactId>spark-sql_${scala.binary.version}</artifactId><version>${spark.version}</version></dependency>
      <!-- Only its interfaces are used, which need no further dependencies. -->
      <dependency>
        <groupId>org.apache.spark</groupId><artifactId>spark-mllib_${scala.binary.version}</artifactId><version>${spark.version}</version>
        <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
      </dependency>
      <dependency>
        <groupId>org.apache.spark</groupId><artifactId>spark-mllib-local_${scala.binary.version}</artifactId><version>${spark.version}</version>
        <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
      </dependency>
      <!-- Spark's serializer loads all ML types if it finds one. -->
      <dependency>
        <groupId>org.scalanlp</groupId><artifactId>breeze_${scala.binary.version}</artifactId><version>2.1.0</version>
        <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
      </dependency>
      <dependency><groupId>org.scala-lang</groupId><artifactId>scala-library</artifactId><version>${scala.version}</version></dependency>
      <dependency><groupId>org.apache.hadoop</groupId><artifactId>hadoop-client-api</artifactId><version>${hadoop.version}</version></dependency>
      <dependency><groupId>org.apache.hadoop</groupId><artifactId>hadoop-client-runtime</artifactId><version>${hadoop.version}</version></dependency>
      <dependency><groupId>org.apache.hadoop</groupId><artifactId>hadoop-client-minicluster</artifactId><version>${hadoop.version}</version></dependency>
      <dependency><groupId>org.apache.arrow</groupId><artifactId>arrow-vector</artifactId><version>${arrow.version}</version></dependency>
      <dependency><groupId>org.apache.arrow</groupId><artifactId>arrow-format</artifactId><version>${arrow.version}</version></dependency>
      <!-- Only Spark 4.1 and later ship it; every Spark ships its dependencies. -->
      <dependency>
        <groupId>org.apache.arrow</groupId><artifactId>arrow-compression</artifactId><version>${arrow.version}</version>
        <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
      </dependency>
      <dependency><groupId>com.google.flatbuffers</groupId><artifactId>flatbuffers-java</artifactId><version>${flatbuffers.version}</version></dependency>
      <dependency><groupId>org.apache.arrow</groupId><artifactId>arrow-memory-core</artifactId><version>${arrow.version}</version></dependency>
      <dependency><groupId>org.apache.arrow</groupId><artifactId>arrow-memory-netty</artifactId><version>${arrow.version}</version></dependency>
      <dependency><groupId>com.esotericsoftware</groupId><artifactId>kryo-shaded</artifactId><version>${kryo.version}</version></dependency>
      <dependency><groupId>org.apache.parquet</groupId><artifactId>parquet-hadoop</artifactId><version>${parquet.version}</version></dependency>
      <dependency><groupId>commons-codec</groupId><artifactId>commons-codec</artifactId><version>${commons-codec.version}</version></dependency>
      <!-- The edit distance needs no Commons Lang. -->
      <dependency>
        <groupId>org.apache.commons</groupId><artifactId>commons-text</artifactId><version>${commons-text.version}</version>
        <exclusions><exclusion><groupId>org.apache.commons</groupId><artifactId>commons-lang3</artifactId></exclusion></exclusions>
      </dependency>
      <!-- Without its compile-time annotations. -->
      <dependency>
        <groupId>com.google.guava</groupId><artifactId>guava</artifactId><version>${guava.version}</version>
        <exclusions>
          <exclusion><groupId>com.google.errorprone</groupId><artifactId>*</artifactId></exclusion>
          <exclusion><groupId>com.google.j2objc</groupId><artifactId>*</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency><groupId>commons-io</groupId><artifactId>commons-io</artifactId><version>${commons-io.version}</version></dependency>
      <dependency><groupId>com.univocity</groupId><artifactId>univocity-parsers</artifactId><version>${univocity.version}</version></dependency>
      <dependency><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId><version>${zstd.version}</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>${slf4j.version}</version></dependency>
      <dependency><groupId>io.dropwizard.metrics</groupId><artifactId>metrics-core</artifactId><version>${metrics.version}</version></dependency>
      <dependency><groupId>org.apache.logging.log4j</groupId><artifactId>log4j-core</artifactId><version>${log4j.version}</version></dependency>
      <dependency><groupId>org.apache.logging.log4j</groupId><artifactId>log4j-api</artifactId><version>${log4j.version}</version></dependency>
      <dependency><groupId>org.yaml</groupId><artifactId>snakeyaml</artifactId><version>${snakeyaml.version}</version></dependency>

      <dependency><groupId>ai.djl</groupId><artifactId>api</artifactId><version>${djl.version}</version></dependency>
      <dependency><groupId>ai.djl.pytorch</groupId><artifactId>pytorch-engine</artifactId><version>${djl.version}</version></dependency>
      <dependency><groupId>ai.djl.pytorch</groupId><artifactId>pytorch-jni</artifactId><version>${pytorch.version}-${djl.version}</version></dependency>
      <dependency><groupId>ai.djl.pytorch</groupId><artifactId>pytorch-native-cpu</artifactId><version>${pytorch.version}</version><classifier>${platform}</classifier></dependency>
      <dependency><groupId>ai.djl.huggingface</groupId><artifactId>tokenizers</artifactId><version>${djl.version}</version></dependency>
      <!-- DJL's own version. -->
      <dependency><groupId>net.java.dev.jna</groupId><artifactId>jna</artifactId><version>5.17.0</version></dependency>

      <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><version>${picocli.version}</version></dependency>
      <dependency><groupId>me.tongfei</groupId><artifactId>progressbar</artifactId><version>${progressbar.version}</version></dependency>
      <dependency><groupId>org.jline</groupId><artifactId>jline-terminal</artifactId><version>${jline.version}</version></dependency>
      <dependency><groupId>org.apfloat</groupId><artifactId>apfloat</artifactId><version>${apfloat.version}</version></dependency>
      <dependency><groupId>dev.failsafe</groupId><artifactId>failsafe</artifactId><version>${failsafe.version}</version></dependency>
      <dependency><groupId>com.google.re2j</groupId><artifactId>re2j</artifactId><version>${re2j.version}</version></dependency>
      <dependency>
        <groupId>com.networknt</groupId><artifactId>json-schema-validator</artifactId><version>${json-schema.version}</version>
        <exclusions>
          <!-- For schemas written as YAML, which ours are not. -->
          <exclusion><groupId>com.fasterxml.jackson.dataformat</groupId><artifactId>jackson-dataformat-yaml</artifactId></exclusion>
        </exclusions>
      </dependency>
      <!-- The MCP SDK runs on Spark's Jackson and SLF4J, and without its own json-schema-validator 2. -->
      <dependency>
        <groupId>io.modelcontextprotocol.sdk</groupId><artifactId>mcp-core</artifactId><version>${mcp.version}</version>
        <exclusions>
          <exclusion><groupId>com.fasterxml.jackson.core</groupId><artifactId>*</artifactId></exclusion>
          <exclusion><groupId>org.slf4j</groupId><artifactId>*</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>io.modelcontextprotocol.sdk</groupId><artifactId>mcp-json-jackson2</artifactId><version>${mcp.version}</version>
        <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
      </dependency>
      <dependency><groupId>org.reactivestreams</groupId><artifactId>reactive-streams</artifactId><version>${reactive-streams.version}</version></dependency>
      <dependency>
        <groupId>io.projectreactor</groupId><artifactId>reactor-core</artifactId><version>${reactor.version}</version>
        <exclusions><exclusion><groupId>org.jspecify</groupId><artifactId>*</artifactId></exclusion></exclusions>
      </dependency>
      <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><version>${jspecify.version}</version></dependency>

      <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><version>${assertj.version}</version></dependency>
      <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><version>${archunit.version}</version></dependency>
      <!-- Runs on Spark's Guava, and needs JAXB only for XML reports. -->
      <dependency><groupId>com.github.docker-java</groupId><artifactId>docker-java-api</artifactId><version>${docker-java.version}</version></dependency>
      <dependency><groupId>org.testcontainers</groupId><artifactId>testcontainers</artifactId><version>${testcontainers.version}</version></dependency>
      <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId><version>${protobuf.version}</version></dependency>
      <dependency><groupId>com.marcnuri.helm-java</groupId><artifactId>helm-java</artifactId><version>${helm.version}</version></dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter-api</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter-params</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-clean-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-resources-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-install-plugin</artifactId><version>3.2.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-deploy-plugin</artifactId><version>3.2.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-site-plugin</artifactId><version>3.22.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-shade-plugin</artifactId><version>3.6.2</version></plugin>
        <plugin><groupId>org.codehaus.mojo</groupId><artifactId>exec-maven-plugin</artifactId><version>3.8.1</version></plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId><version>3.5.1</version>
          <configuration><skipIfEmpty>true</skipIfEmpty></configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId><artifactId>maven-surefire-plugin</artifactId><version>3.7.0</version>
          <configuration>
            <groups>${unit.tags}</groups>
            <runOrder>random</runOrder>
            <trimStackTrace>false</trimStackTrace>
            <argLine>@{argLine} ${test.java.options}</argLine>
            <environmentVariables>
              <SPARK_LOCAL_IP>127.0.0.1</SPARK_LOCAL_IP>
              <SPARK_SCALA_VERSION>${scala.binary.version}</SPARK_SCALA_VERSION>
              <SPARK_HOME>${project.build.directory}/spark-home</SPARK_HOME>
            </environmentVariables>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId><artifactId>maven-failsafe-plugin</artifactId><version>3.7.0</version>
          <configuration>
            <runOrder>random</runOrder>
            <trimStackTrace>false</trimStackTrace>
            <argLine>@{argLine} ${test.java.options}</argLine>
            <environmentVariables>
              <SPARK_LOCAL_IP>127.0.0.1</SPARK_LOCAL_IP>
              <SPARK_SCALA_VERSION>${scala.binary.version}</SPARK_SCALA_VERSION>
              <SPARK_HOME>${project.build.directory}/spark-home</SPARK_HOME>
            </environmentVariables>
          </configuration>
          <executions>
            <execution>
              <goals><goal>integration-test</goal><goal>verify</goal></goals>
              <configuration><groups>${integration.tags}</groups></configuration>
            </execution>
          </executions>
        </plugin>
      </plugins>
    </pluginManagement>

    <plugins>
      <!-- Installed poms need the value of ${revision}, which Maven 3 does not insert. -->
      <plugin>
        <groupId>org.codehaus.mojo</groupId><artifactId>flatten-maven-plugin</artifactId><version>1.10.2</version>
        <executions>
          <execution>
            <phase>verify</phase>
            <goals><goal>flatten</goal></goals>
            <configuration>
              <flattenMode>resolveCiFriendliesOnly</flattenMode>
              <updatePomFile>true</updatePomFile>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-enforcer-plugin</artifactId><version>3.8.0</version>
        <executions>
          <execution>
            <id>rules</id>
            <goals><goal>enforce</goal></goals>
            <configuration>
              <rules>
                <requireJavaVersion><version>25</version><message>Waggle is built with JDK 25 or later; set JAVA_HOME to one.</message></requireJavaVersion>
                <requireMavenVersion><version>3.10</version></requireMavenVersion>
                <requirePluginVersions/>
                <banDuplicatePomDependencyVersions/>
                <requireUpperBoundDeps/>
                <bannedDependencies>
                  <excludes>
                    <!-- No mocks: fakes are written by hand and real things are used. -->
                    <exclude>org.mockito:*</exclude>
                    <!-- Its licence terms do not suit us; seeded parameterized tests do the same. -->
                    <exclude>net.jqwik:*</exclude>
                    <!-- Use records instead. -->
                    <exclude>org.projectlombok:*</exclude>
                  </excludes>
                </bannedDependencies>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <plugin>
        <groupId>com.diffplug.spotless</groupId><artifactId>spotless-maven-plugin</artifactId><version>3.12.0</version>
        <configuration>
          <java>
            <palantirJavaFormat><version>${palantir.version}</version><style>PALANTIR</style><formatJavadoc>true</formatJavadoc></palantirJavaFormat>
            <removeUnusedImports/>
            <forbidWildcardImports/>
          </java>
        </configuration>
      </plugin>

      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-checkstyle-plugin</artifactId><version>3.6.0</version>
        <dependencies>
          <dependency><groupId>com.puppycrawl.tools</groupId><artifactId>checkstyle</artifactId><version>${checkstyle.version}</version></dependency>
        </dependencies>
        <configuration>
          <configLocation>${maven.multiModuleProjectDirectory}/config/checkstyle.xml</configLocation>
          <includeTestSourceDirectory>true</includeTestSourceDirectory>
          <consoleOutput>true</consoleOutput>
        </configuration>
      </plugin>

      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-compiler-plugin</artifactId><version>3.16.0</version>
        <configuration>
          <parameters>true</parameters>
          <proc>none</proc>
        </configuration>
      </plugin>

      <plugin>
        <groupId>org.jacoco</groupId><artifactId>jacoco-maven-plugin</artifactId><version>0.8.16</version>
        <configuration><includes><include>org/waggle/**</include></includes></configuration>
        <executions>
          <execution>
            <id>agent</id><goals><goal>prepare-agent</goal></goals>
            <configuration><includes combine.self="override"><include>org.waggle.*</include></includes></configuration>
          </execution>
          <execution><id>report</id><phase>verify</phase><goals><goal>report</goal></goals></execution>
        </executions>
      </plugin>

      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId><version>3.11.0</version>
        <executions>
          <execution>
            <id>declared-is-used</id>
            <!-- The profile lint gives it a phase. -->
            <phase>none</phase>
            <goals><goal>analyze-only</goal></goals>
            <configuration>
              <failOnWarning>true</failOnWarning>
              <ignoredUsedUndeclaredDependencies>
                <!-- Spark moves public classes between artifacts (sql-api, common-utils, …); we declare only core and sql. -->
                <dependency>org.apache.spark:*</dependency>
                <!-- Spark sets its version; we use only types such as Tuple2 and Function1. -->
                <dependency>org.scala-lang:scala-library</dependency>
                <!-- Comes with jackson-databind in one version through the BOM. -->
                <dependency>com.fasterxml.jackson.core:*</dependency>
                <!-- The parts of JUnit that its API re-exports. -->
                <dependency>org.junit.platform:*</dependency>
                <dependency>org.apiguardian:*</dependency>
                <!-- Spark's own, in the versions that its distribution ships. -->
                <dependency>io.netty:*</dependency>
                <dependency>org.apache.commons:commons-lang3</dependency>
                <!-- The parts of Parquet come with parquet-hadoop. -->
                <dependency>org.apache.parquet:*</dependency>
              </ignoredUsedUndeclaredDependencies>
              <ignoredUnusedDeclaredDependencies>
                <!-- Declared once for all modules; not each uses every one. -->
                <dependency>org.jspecify:jspecify</dependency>
                <dependency>org.junit.jupiter:*</dependency>
                <dependency>org.assertj:assertj-core</dependency>
                <!-- Loaded only at run time: Arrow's allocator, Hadoop's relocated libraries, libtorch and Spark ML's dependencies. -->
                <dependency>org.apache.arrow:arrow-memory-netty</dependency>
                <dependency>org.apache.spark:spark-mllib-local_${scala.binary.version}</dependency>
                <dependency>org.scalanlp:breeze_${scala.binary.version}</dependency>
                <!-- The classes that we use are in its dependency spark-sql-api. -->
                <dependency>org.apache.spark:spark-sql_${scala.binary.version}</dependency>
                <dependency>org.apache.hadoop:hadoop-client-runtime</dependency>
                <dependency>ai.djl.pytorch:pytorch-jni</dependency>
                <dependency>ai.djl.pytorch:pytorch-native-cpu</dependency>
                <dependency>org.apache.hadoop:hadoop-aws</dependency>
                <dependency>junit:junit</dependency>
                <dependency>org.bouncycastle:*</dependency>
                <dependency>javax.xml.bind:jaxb-api</dependency>
                <dependency>com.sun.xml.bind:jaxb-impl</dependency>
                <dependency>software.amazon.awssdk:*</dependency>
                <!-- These pom dependencies set the build order and pull in all plugins. -->
                <dependency>org.waggle:waggle-application</dependency>
                <dependency>org.waggle:waggle-plugins</dependency>
              </ignoredUnusedDeclaredDependencies>
              <ignoredNonTestScopedDependencies>
                <!-- integration-tests has tests only, and inherits it. -->
                <dependency>org.jspecify:jspecify</dependency>
                <!-- jackson-databind needs it, even where only tests name its classes. -->
                <dependency>com.fasterxml.jackson.core:jackson-core</dependency>
              </ignoredNonTestScopedDependencies>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>linux-aarch64</id>
      <activation><os><name>linux</name><arch>aarch64</arch></os></activation>
      <properties><platform>linux-aarch64</platform></properties>
    </profile>
    <profile>
      <id>osx-aarch64</id>
      <activation><os><family>mac</family><arch>aarch64</arch></os></activation>
      <properties><platform>osx-aarch64</platform></properties>
    </profile>
    <!-- Test JVMs share the cores, where an OpenMP thread that spins keeps the one it waits for from running.
         Benchmarks keep the setting that users have. -->
    <profile>
      <id>shared-cores</id>
      <activation><property><name>!waggle.bench</name></property></activation>
      <build>
        <pluginManagement>
          <plugins>
            <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-surefire-plugin</artifactId>
              <configuration><environmentVariables><OMP_WAIT_POLICY>passive</OMP_WAIT_POLICY></environmentVariables></configuration></plugin>
            <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-failsafe-plugin</artifactId>
              <configuration><environmentVariables><OMP_WAIT_POLICY>passive</OMP_WAIT_POLICY></environmentVariables></configuration></plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
    <!-- Plugins are built two at a time and have few tests, so a second test JVM would only add its start. -->
    <profile>
      <id>plugin</id>
      <activation><file><exists>${basedir}/../../plugins/pom.xml</exists></file></activation>
      <properties><forkCount>1</forkCount></properties>
    </profile>
    <!-- The jar for Spark 3.5, compiled against the libraries of that distribution: mvn -Pquick,spark-3.5 package -->
    <profile>
      <id>spark-3.5</id>
      <properties>
        <spark.version>3.5.10</spark.version>
        <scala.binary.version>2.12</scala.binary.version>
        <scala.version>2.12.18</scala.version>
        <hadoop.version>3.3.4</hadoop.version>
        <arrow.version>12.0.1</arrow.version>
        <!-- Spark 3.5 ships Commons Codec 1.16, Compress 1.23 and Guava 14, but DJL and Curator ask for later ones. -->
        <commons-compress.version>1.27.1</commons-compress.version>
        <commons-io.version>2.16.1</commons-io.version>
        <commons-text.version>1.10.0</commons-text.version>
        <flatbuffers.version>1.12.0</flatbuffers.version>
        <guava.version>16.0.1</guava.version>
        <jackson.version>2.15.2</jackson.version>
        <kryo.version>4.0.2</kryo.version>
        <parquet.version>1.13.1</parquet.version>
        <zstd.version>1.5.5-4</zstd.version>
        <slf4j.version>2.0.7</slf4j.version>
        <snakeyaml.version>2.0</snakeyaml.version>
        <metrics.version>4.2.19</metrics.version>
        <servlet.version>4.0.3</servlet.version>
        <servlet.foreign>**/OwnerFilter.java</servlet.foreign>
      </properties>
      <!-- Keeps the classes of the two builds apart. -->
      <build><directory>${project.basedir}/target/spark-3.5</directory></build>
    </profile>
    <!-- The static checks: mvn -Plint test-compile -->
    <profile>
      <id>lint</id>
      <properties>
        <maven.compiler.failOnWarning>true</maven.compiler.failOnWarning>
        <waggle.kernels.skip>true</waggle.kernels.skip>
      </properties>
      <build>
        <!-- Error Prone sees only what is compiled, so it must not find the classes of an unchecked build. -->
        <directory>${project.basedir}/target/lint</directory>
        <plugins>
          <plugin><groupId>com.diffplug.spotless</groupId><artifactId>spotless-maven-plugin</artifactId>
            <executions><execution><phase>validate</phase><goals><goal>check</goal></goals></execution></executions></plugin>
          <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-checkstyle-plugin</artifactId>
            <executions><execution><phase>validate</phase><goals><goal>check</goal></goals></execution></executions></plugin>
          <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-compiler-plugin</artifactId>
            <configuration>
              <showWarnings>true</showWarnings>
              <compilerArgs>
                <!-- classfile: Arrow's annotations come from a library that nobody ships. -->
                <arg>-Xlint:all,-processing,-serial,-classfile</arg>
                <arg>-XDcompilePolicy=simple</arg>
                <arg>--should-stop=ifError=FLOW</arg>
                <!-- ArrayRecordComponent: arrays in our records are owned and never compared (CONTRIBUTING, rules).
                     AnnotateFormatMethod: its annotation is a dependency for a handful of methods.
                     StringSplitter, MixedMutabilityReturnType: their remedy is Guava.
                     InlineFormatString: a long template reads better under a name.
                     Fields that picocli and JUnit fill are not null once a method of ours runs. -->
                <arg>-Xplugin:ErrorProne -Xep:ArrayRecordComponent:OFF -Xep:StringSplitter:OFF -Xep:MixedMutabilityReturnType:OFF -Xep:InlineFormatString:OFF -Xep:AnnotateFormatMethod:OFF -Xep:NullAway:ERROR -XepOpt:NullAway:OnlyNullMarked=true -XepOpt:NullAway:ExcludedFieldAnnotations=picocli.CommandLine.Option,picocli.CommandLine.Parameters,picocli.CommandLine.Mixin,picocli.CommandLine.ParentCommand,picocli.CommandLine.Spec,org.junit.jupiter.api.io.TempDir</arg>
              </compilerArgs>
              <annotationProcessorPaths>
                <path><groupId>com.google.errorprone</groupId><artifactId>error_prone_core</artifactId><version>${errorprone.version}</version></path>
                <path><groupId>com.uber.nullaway</groupId><artifactId>nullaway</artifactId><version>${nullaway.version}</version></path>
              </annotationProcessorPaths>
            </configuration></plugin>
          <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId>
            <executions><execution><id>declared-is-used</id><phase>test-compile</phase></execution></executions></plugin>
        </plugins>
      </build>
    </profile>
    <!-- Only the integration tests tagged slow. -->
    <profile>
      <id>integration</id>
      <properties>
        <integration.tags>slow &amp; !(faults | scale)</integration.tags>
      </properties>
      <build>
        <plugins>
          <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-surefire-plugin</artifactId>
            <configuration><skipTests>true</skipTests></configuration></plugin>
        </plugins>
      </build>
    </profile>
    <!-- Only the tests tagged faults: clusters, kills, HDFS and full disks. Each starts several JVMs, with time limits. -->
    <profile>
      <id>faults</id>
      <properties>
        <integration.tags>faults &amp; !scale</integration.tags>
        <forkCount>1</forkCount>
      </properties>
      <build>
        <plugins>
          <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-surefire-plugin</artifactId>
            <configuration><skipTests>true</skipTests></configuration></plugin>
        </plugins>
      </build>
    </profile>
    <!-- Only the tests tagged scale: wide clusters, long runs and large datasets. -Dwaggle.scale=full enlarges them. -->
    <profile>
      <id>scale</id>
      <properties>
        <integration.tags>scale</integration.tags>
        <forkCount>1</forkCount>
      </properties>
      <build>
        <plugins>
          <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-surefire-plugin</artifactId>
            <configuration><skipTests>true</skipTests></configuration></plugin>
        </plugins>
      </build>
    </profile>
    <!-- Runs integration tests on the classes and jars of an earlier build. It rewrites none, so other programs can use them. -->
    <profile>
      <id>built</id>
      <properties>
        <waggle.kernels.skip>true</waggle.kernels.skip>
        <exec.skip>true</exec.skip>
        <flatten.skip>true</flatten.skip>
        <enforcer.skip>true</enforcer.skip>
      </properties>
      <build>
        <plugins>
          <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-resources-plugin</artifactId>
            <configuration><skip>true</skip></configuration></plugin>
          <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-compiler-plugin</artifactId>
            <configuration><skipMain>true</skipMain><skip>true</skip></configuration></plugin>
          <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-surefire-plugin</artifactId>
            <configuration><skipTests>true</skipTests></configuration></plugin>
          <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId>
            <configuration><skip>true</skip></configuration></plugin>
        </plugins>
      </build>
    </profile>
    <!-- Only the unit tests tagged slow. It stands after built, to override it. -->
    <profile>
      <id>unit</id>
      <properties>
        <unit.tags>slow</unit.tags>
        <skipITs>true</skipITs>
      </properties>
      <build>
        <plugins>
          <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-surefire-plugin</artifactId>
            <configuration><skipTests>false</skipTests></configuration></plugin>
        </plugins>
      </build>
    </profile>
    <!-- -Dgroups=TAGS selects the tests with these tags, as in other Maven projects. -->
    <profile>
      <id>tagged-tests</id>
      <activation><property><name>groups</name></property></activation>
      <properties>
        <unit.tags>${groups}</unit.tags>
        <integration.tags>${groups}</integration.tags>
      </properties>
    </profile>
    <!-- -Dtest=NAME runs that unit test, whatever its tags. -->
    <profile>
      <id>named-unit-test</id>
      <activation><property><name>test</name></property></activation>
      <properties>
        <unit.tags>any() | none()</unit.tags>
      </properties>
    </profile>
    <!-- -Dit.test=NAME runs that integration test, whatever its tags, and no unit test. -->
    <profile>
      <id>named-integration-test</id>
      <activation><property><name>it.test</name></property></activation>
      <properties>
        <integration.tags>any() | none()</integration.tags>
      </properties>
      <build>
        <plugins>
          <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-surefire-plugin</artifactId>
            <configuration><skipTests>true</skipTests></configuration></plugin>
        </plugins>
      </build>
    </profile>
    <!-- Gives a job of .ci/run folders of its own, because other jobs run at the same time. -->
    <profile>
      <id>ci</id>
      <activation><property><name>ci.job</name></property></activation>
      <properties>
        <ci.folder>${maven.multiModuleProjectDirectory}/target/ci/${ci.job}</ci.folder>
      </properties>
      <build>
        <pluginManagement>
          <plugins>
            <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-surefire-plugin</artifactId>
              <configuration>
                <reportsDirectory>${ci.folder}/reports</reportsDirectory>
                <tempDir>${ci.job}-surefire</tempDir>
              </configuration></plugin>
            <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-failsafe-plugin</artifactId>
              <configuration>
                <reportsDirectory>${ci.folder}/reports</reportsDirectory>
                <tempDir>${ci.job}-surefire</tempDir>
                <summaryFile>${ci.folder}/reports/summary-${project.artifactId}.xml</summaryFile>
                <!-- A local cluster names its executors' folders in here after the second in which it starts. -->
                <environmentVariables><SPARK_HOME>${project.build.directory}/${ci.job}-spark-home</SPARK_HOME></environmentVariables>
              </configuration></plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
    <!-- Builds only the jars, without compiling the tests. -->
    <profile>
      <id>quick</id>
      <properties>
        <maven.test.skip>true</maven.test.skip>
        <enforcer.skip>true</enforcer.skip>
      </properties>
    </profile>
  </profiles>
</project>
