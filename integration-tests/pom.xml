<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>org.waggle</groupId><artifactId>waggle</artifactId><version>${revision}</version></parent>
  <artifactId>waggle-integration-tests</artifactId>
  <name>Waggle Integration tests</name>
  <description>Architecture, whole runs on local clusters, resume, lost tasks, HDFS</description>

  <dependencies>
    <dependency><groupId>org.waggle</groupId><artifactId>waggle-common</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.waggle</groupId><artifactId>waggle-executor</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.waggle</groupId><artifactId>waggle-driver</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.waggle</groupId><artifactId>waggle-plugins</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope></dependency>
    <dependency><groupId>org.waggle</groupId><artifactId>waggle-executor</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>org.waggle</groupId><artifactId>waggle-driver</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>org.waggle</groupId><artifactId>waggle-code</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <dependency><groupId>org.waggle</groupId><artifactId>waggle-flow</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <dependency><groupId>org.waggle</groupId><artifactId>waggle-research</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <dependency><groupId>org.waggle</groupId><artifactId>waggle-testbeds</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <dependency><groupId>org.waggle</groupId><artifactId>waggle-ml</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <!-- Only sets the build order: tests read the jar from its target folder. -->
    <dependency><groupId>org.waggle</groupId><artifactId>waggle-application</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.apache.hadoop</groupId><artifactId>hadoop-client-minicluster</artifactId><scope>test</scope>
      <!-- Excluded so that Surefire does not look for JUnit 4 tests. -->
      <exclusions><exclusion><groupId>junit</groupId><artifactId>junit</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>com.marcnuri.helm-java</groupId><artifactId>helm-java</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.github.docker-java</groupId><artifactId>docker-java-api</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.testcontainers</groupId><artifactId>testcontainers</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.networknt</groupId><artifactId>json-schema-validator</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.yaml</groupId><artifactId>snakeyaml</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.apache.spark</groupId><artifactId>spark-core_${scala.binary.version}</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.apache.spark</groupId><artifactId>spark-sql_${scala.binary.version}</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.apache.spark</groupId><artifactId>spark-mllib_${scala.binary.version}</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.apache.spark</groupId><artifactId>spark-mllib-local_${scala.binary.version}</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.scalanlp</groupId><artifactId>breeze_${scala.binary.version}</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.apache.hadoop</groupId><artifactId>hadoop-client-api</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.apache.logging.log4j</groupId><artifactId>log4j-core</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.apache.logging.log4j</groupId><artifactId>log4j-api</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <log4j2.configurationFile>classpath:log4j2-waggle.properties</log4j2.configurationFile>
          </systemPropertyVariables>
        </configuration></plugin>
    </plugins>
  </build>

  <profiles>
    <!-- Checks on a published checkpoint with reference values beside it: mvn verify -Dwaggle.model=DIR -->
    <profile>
      <id>real-model</id>
      <activation><property><name>waggle.model</name></property></activation>
      <build>
        <plugins>
          <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-failsafe-plugin</artifactId>
            <executions>
              <execution>
                <id>real-model</id>
                <goals><goal>integration-test</goal><goal>verify</goal></goals>
                <configuration>
                  <includes><include>**/*Check.java</include></includes>
                  <systemPropertyVariables><waggle.model>${waggle.model}</waggle.model></systemPropertyVariables>
                </configuration>
              </execution>
            </executions></plugin>
        </plugins>
      </build>
    </profile>
    <!-- Seeded process kills, with results appended to a file: mvn verify -Dwaggle.chaos=FILE -Dwaggle.chaos.seeds=10 -->
    <profile>
      <id>chaos</id>
      <activation><property><name>waggle.chaos</name></property></activation>
      <properties><waggle.chaos.seeds>10</waggle.chaos.seeds></properties>
      <build>
        <plugins>
          <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-failsafe-plugin</artifactId>
            <executions>
              <execution>
                <id>chaos</id>
                <goals><goal>integration-test</goal><goal>verify</goal></goals>
                <configuration>
                  <includes><include>**/*Chaos.java</include></includes>
                  <systemPropertyVariables>
                    <waggle.chaos>${waggle.chaos}</waggle.chaos>
                    <waggle.chaos.seeds>${waggle.chaos.seeds}</waggle.chaos.seeds>
                  </systemPropertyVariables>
                </configuration>
              </execution>
            </executions></plugin>
        </plugins>
      </build>
    </profile>
    <!-- Cluster benchmarks, with results appended to a file: mvn verify -Dwaggle.bench=FILE -->
    <profile>
      <id>bench</id>
      <activation><property><name>waggle.bench</name></property></activation>
      <build>
        <plugins>
          <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-failsafe-plugin</artifactId>
            <executions>
              <!-- With -Dit.test, it would run the benchmark a second time. -->
              <execution><id>default</id><phase>none</phase></execution>
              <execution>
                <id>bench</id>
                <goals><goal>integration-test</goal><goal>verify</goal></goals>
                <configuration>
                  <includes><include>**/*Bench.java</include></includes>
                  <systemPropertyVariables><waggle.bench>${waggle.bench}</waggle.bench></systemPropertyVariables>
                </configuration>
              </execution>
            </executions></plugin>
        </plugins>
      </build>
    </profile>
    <!-- On YARN and HDFS, by a real Spark distribution: mvn verify -Pyarn -Dwaggle.spark=DIR -->
    <profile>
      <id>yarn</id>
      <dependencies>
        <!-- Dependencies that hadoop-client-minicluster needs but omits. -->
        <dependency><groupId>junit</groupId><artifactId>junit</artifactId><version>4.13.2</version><scope>test</scope></dependency>
        <dependency><groupId>org.bouncycastle</groupId><artifactId>bcprov-jdk18on</artifactId><version>1.78.1</version><scope>test</scope></dependency>
        <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId><version>1.78.1</version><scope>test</scope></dependency>
        <dependency><groupId>javax.xml.bind</groupId><artifactId>jaxb-api</artifactId><version>2.3.1</version><scope>test</scope></dependency>
        <dependency><groupId>com.sun.xml.bind</groupId><artifactId>jaxb-impl</artifactId><version>2.3.9</version><scope>test</scope></dependency>
      </dependencies>
      <build>
        <plugins>
          <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-failsafe-plugin</artifactId>
            <executions>
              <!-- With -Dit.test, these would run the suite twice more. -->
              <execution><id>default</id><phase>none</phase></execution>
              <execution><id>standalone</id><phase>none</phase></execution>
              <execution>
                <id>yarn</id>
                <goals><goal>integration-test</goal><goal>verify</goal></goals>
                <configuration>
                  <includes><include>**/YarnRuns.java</include><include>**/YarnServer.java</include></includes>
                  <systemPropertyVariables><waggle.spark>${waggle.spark}</waggle.spark></systemPropertyVariables>
                </configuration>
              </execution>
            </executions></plugin>
        </plugins>
      </build>
    </profile>
    <!-- On a real Spark distribution, such as PyPI's pyspark: mvn verify -Dwaggle.spark=DIR -->
    <profile>
      <id>standalone</id>
      <activation><property><name>waggle.spark</name></property></activation>
      <build>
        <plugins>
          <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-failsafe-plugin</artifactId>
            <executions>
              <execution>
                <id>standalone</id>
                <goals><goal>integration-test</goal><goal>verify</goal></goals>
                <configuration>
                  <includes><include>**/StandaloneRuns.java</include></includes>
                  <systemPropertyVariables><waggle.spark>${waggle.spark}</waggle.spark></systemPropertyVariables>
                </configuration>
              </execution>
            </executions></plugin>
        </plugins>
      </build>
    </profile>
    <!-- On an object store: mvn verify -Dwaggle.s3=PYTHON, a Python with moto[server] -->
    <profile>
      <id>s3</id>
      <activation><property><name>waggle.s3</name></property></activation>
      <dependencies>
        <!-- Only the SDK modules that S3A uses, instead of the 600 MB bundle. -->
        <dependency><groupId>org.apache.hadoop</groupId><artifactId>hadoop-aws</artifactId><version>${hadoop.version}</version><scope>test</scope>
          <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
        <dependency><groupId>software.amazon.awssdk</groupId><artifactId>s3</artifactId><version>${aws.version}</version><scope>test</scope></dependency>
        <dependency><groupId>software.amazon.awssdk</groupId><artifactId>s3-transfer-manager</artifactId><version>${aws.version}</version><scope>test</scope></dependency>
        <dependency><groupId>software.amazon.awssdk</groupId><artifactId>sts</artifactId><version>${aws.version}</version><scope>test</scope></dependency>
        <!-- S3A reads through it by default, in the version that hadoop-aws is built with. -->
        <dependency><groupId>software.amazon.s3.analyticsaccelerator</groupId><artifactId>analyticsaccelerator-s3</artifactId><version>1.3.1</version><scope>test</scope>
          <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
      </dependencies>
      <build>
        <plugins>
          <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-failsafe-plugin</artifactId>
            <executions>
              <execution>
                <id>s3</id>
                <goals><goal>integration-test</goal><goal>verify</goal></goals>
                <configuration>
                  <includes><include>**/S3Runs.java</include></includes>
                  <systemPropertyVariables><waggle.s3>${waggle.s3}</waggle.s3></systemPropertyVariables>
                </configuration>
              </execution>
            </executions></plugin>
        </plugins>
      </build>
    </profile>
    <!-- Only what needs a GPU, with PYTORCH_LIBRARY_PATH as docs/deploy/gpu.md says: mvn verify -Pgpu -->
    <profile>
      <id>gpu</id>
      <build>
        <plugins>
          <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-failsafe-plugin</artifactId>
            <configuration><includes><include>**/RunsOnGpu.java</include></includes></configuration></plugin>
        </plugins>
      </build>
    </profile>
    <!-- Only the Kubernetes tests: mvn verify -Pkubernetes, with KUBECONFIG, and kubectl on the PATH -->
    <profile>
      <id>kubernetes</id>
      <build>
        <plugins>
          <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-failsafe-plugin</artifactId>
            <configuration><includes><include>**/*OnKubernetes.java</include></includes></configuration></plugin>
        </plugins>
      </build>
    </profile>
    <!-- Only the tests of the Docker image: mvn verify -Pcontainers -Dwaggle.image=waggle:local -->
    <profile>
      <id>containers</id>
      <build>
        <plugins>
          <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-failsafe-plugin</artifactId>
            <configuration>
              <includes><include>**/*InContainers.java</include></includes>
              <!-- Docker may have no registry access, so Testcontainers must not start containers of its own. -->
              <environmentVariables>
                <TESTCONTAINERS_RYUK_DISABLED>true</TESTCONTAINERS_RYUK_DISABLED>
                <TESTCONTAINERS_CHECKS_DISABLE>true</TESTCONTAINERS_CHECKS_DISABLE>
                <TESTCONTAINERS_HOST_OVERRIDE>localhost</TESTCONTAINERS_HOST_OVERRIDE>
              </environmentVariables>
            </configuration></plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
