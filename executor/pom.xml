<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>org.waggle</groupId><artifactId>waggle</artifactId><version>${revision}</version></parent>
  <artifactId>waggle-executor</artifactId>
  <name>Waggle Executor</name>
  <description>Tensors, tokenizers, generation, rewards, advantages, objectives, gradients, optimizer: iterator in, iterator out, no Spark</description>

  <dependencies>
    <dependency><groupId>org.waggle</groupId><artifactId>waggle-common</artifactId></dependency>
    <dependency><groupId>ai.djl</groupId><artifactId>api</artifactId></dependency>
    <dependency><groupId>ai.djl.pytorch</groupId><artifactId>pytorch-engine</artifactId></dependency>
    <dependency><groupId>ai.djl.huggingface</groupId><artifactId>tokenizers</artifactId></dependency>
    <dependency><groupId>net.java.dev.jna</groupId><artifactId>jna</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>commons-codec</groupId><artifactId>commons-codec</artifactId></dependency>
    <dependency><groupId>org.apfloat</groupId><artifactId>apfloat</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>dev.failsafe</groupId><artifactId>failsafe</artifactId></dependency>
    <dependency><groupId>com.google.re2j</groupId><artifactId>re2j</artifactId></dependency>
    <dependency><groupId>com.networknt</groupId><artifactId>json-schema-validator</artifactId></dependency>
    <dependency><groupId>ai.djl.pytorch</groupId><artifactId>pytorch-jni</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>ai.djl.pytorch</groupId><artifactId>pytorch-native-cpu</artifactId><classifier>${platform}</classifier><scope>runtime</scope></dependency>

    <!-- Provided by Spark at run time. -->
    <dependency><groupId>org.apache.hadoop</groupId><artifactId>hadoop-client-api</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.apache.hadoop</groupId><artifactId>hadoop-client-runtime</artifactId><scope>test</scope></dependency>
    <!-- Needed by org.waggle.common.arrow in tests; this module does not use Arrow directly. -->
    <dependency><groupId>org.apache.arrow</groupId><artifactId>arrow-vector</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.apache.arrow</groupId><artifactId>arrow-memory-netty</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <resources>
      <resource><directory>src/main/resources</directory></resource>
      <!-- TorchScript ships as source, and is packed into an archive when the engine starts. -->
      <resource><directory>src/main/torchscript</directory><targetPath>torchscript</targetPath></resource>
      <!-- waggle install-gpu compiles the CUDA graph extension on the user's machine. -->
      <resource>
        <directory>src/main/cpp</directory><targetPath>cpp</targetPath>
        <includes><include>graph.cpp</include></includes>
      </resource>
    </resources>
    <plugins>
      <plugin>
        <groupId>org.codehaus.mojo</groupId><artifactId>exec-maven-plugin</artifactId>
        <executions>
          <execution>
            <!-- The builds for both versions of Spark share the object files. -->
            <id>cpu-kernels</id>
            <phase>generate-resources</phase>
            <goals><goal>exec</goal></goals>
            <configuration>
              <skip>${waggle.kernels.skip}</skip>
              <executable>${java.home}/bin/java</executable>
              <arguments>
                <argument>-XX:TieredStopAtLevel=1</argument>
                <argument>${project.basedir}/src/main/cpp/kernels/Build.java</argument>
                <argument>${project.basedir}/src/main/cpp/kernels</argument>
                <argument>${project.basedir}/target/kernels</argument>
                <argument>${project.build.outputDirectory}/kernels/${os.arch}/libwaggle_cpu.so</argument>
              </arguments>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <!-- The contract tests of the extension points, shared with plugins. -->
            <id>contracts</id>
            <goals><goal>test-jar</goal></goals>
            <configuration>
              <includes>
                <include>org/waggle/executor/contract/*Contract.class</include>
                <include>org/waggle/executor/contract/Serialized.class</include>
                <include>org/waggle/executor/Examples.class</include>
                <include>org/waggle/executor/Golden.class</include>
                <include>org/waggle/executor/LinearTime.class</include>
                <include>org/waggle/executor/LocalBatch.class</include>
                <include>org/waggle/executor/OfflineContext.class</include>
                <include>org/waggle/executor/OldestCpu.class</include>
                <include>org/waggle/executor/ShortLimit*.class</include>
                <include>org/waggle/executor/learn/objective/ExamplePairs.class</include>
                <include>org/waggle/executor/score/reward/judge/ChatServer*.class</include>
                <include>org/waggle/executor/score/reward/Judged.class</include>
              </includes>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>declared-is-used</id>
            <configuration>
              <ignoredUnusedDeclaredDependencies combine.children="append">
                <!-- Used only at run time, by the codecs of org.waggle.common.arrow. -->
                <dependency>org.apache.arrow:arrow-vector</dependency>
              </ignoredUnusedDeclaredDependencies>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- Takes minutes: mvn verify -Pnightly -->
    <profile>
      <id>nightly</id>
      <properties><unit.tags>any() | none()</unit.tags></properties>
      <build>
        <plugins>
          <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <systemPropertyVariables><waggle.mutations>100000</waggle.mutations></systemPropertyVariables>
            </configuration></plugin>
        </plugins>
      </build>
    </profile>
    <!-- Runs this module's unit tests on libtorch's operators, also with -Pbuilt. Their reports get other names. -->
    <profile>
      <id>without-kernels</id>
      <build>
        <plugins>
          <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <skipTests>false</skipTests>
              <reportNameSuffix>without-kernels</reportNameSuffix>
              <environmentVariables><WAGGLE_CPU_KERNELS>none</WAGGLE_CPU_KERNELS></environmentVariables>
            </configuration></plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
