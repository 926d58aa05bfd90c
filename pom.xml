<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.cadastre</groupId>
  <artifactId>cadastre</artifactId>
  <version>0.6.0</version>
  <packaging>pom</packaging>
  <name>Cadastre</name>
  <description>A replicated, Raft-based metadata cluster over S3, HDFS and file systems</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
    </license>
  </licenses>

  <modules>
    <module>core</module>
    <module>daemon</module>
    <module>journal</module>
    <module>ufs</module>
    <module>client</module>
    <module>client-hadoop</module>
    <module>gateway</module>
    <module>cli</module>
    <module>server</module>
    <module>dist</module>
    <module>bench</module>
    <module>tests/stores</module>
    <module>tests-distributed</module>
    <module>tests/hadoop</module>
    <module>tests/api</module>
  </modules>

  <!-- Every version of the build, in this one place. -->
  <properties>
    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-11-21T00:00:00Z</project.build.outputTimestamp>

    <!-- Take only a version whose ratis-metrics-default is published too. -->
    <ratis.version>3.3.0</ratis.version>
    <rocksdb.version>11.14.0</rocksdb.version>
    <!-- Take only a version whose protoc plugin executable is on Maven Central too. -->
    <grpc.version>1.86.0</grpc.version>
    <protobuf.version>4.37.1</protobuf.version>
    <!-- For all JSON of `core`. Its packages differ from those of Jackson 2, which Azure's SDK and many applications have. -->
    <jackson3.version>3.3.1</jackson3.version>
    <!-- For tests. The version that gRPC depends on. -->
    <gson.version>2.15.0</gson.version>
    <!-- For the HTTP port. gRPC and Ratis bring copies under other package names. -->
    <netty.version>4.2.22.Final</netty.version>
    <bucket4j.version>8.24.0</bucket4j.version>
    <caffeine.version>3.3.1</caffeine.version>
    <aalto.version>1.5.0</aalto.version>
    <stax2.version>4.4.0</stax2.version>
    <nimbus.version>10.11.2</nimbus.version>
    <jna.version>5.19.1</jna.version>
    <bouncycastle.version>1.87</bouncycastle.version>
    <lz4.version>1.17.1</lz4.version>
    <metrics.version>4.2.40</metrics.version>
    <picocli.version>4.7.7</picocli.version>
    <log4j.version>2.26.1</log4j.version>
    <slf4j.version>2.0.20</slf4j.version>
    <hadoop.version>3.5.0</hadoop.version>
    <!-- The oldest that cadastre:// is for: it is built and tried with it, and tested whole with the newest. -->
    <hadoop.oldest.version>3.3.4</hadoop.oldest.version>
    <!-- What Hadoop's own tests were built with. -->
    <hadoop.assertj.version>3.12.2</hadoop.assertj.version>
    <!-- Only for the Hadoop jar. The AWS SDK chooses its own version. -->
    <httpcore.version>5.5.1</httpcore.version>
    <commons-cli.version>1.11.0</commons-cli.version>
    <commons-io.version>2.22.0</commons-io.version>
    <commons-text.version>1.15.0</commons-text.version>
    <commons-lang.version>3.22.0</commons-lang.version>
    <guava.version>33.8.0-jre</guava.version>
    <clojure.version>1.12.8</clojure.version>
    <test.check.version>1.1.3</test.check.version>
    <!-- Take only a version whose sqs module is published too. -->
    <awssdk.version>2.61.10</awssdk.version>
    <azure.version>1.3.10</azure.version>
    <jackson.version>2.23.1</jackson.version>

    <junit.version>5.14.5</junit.version>
    <assertj.version>3.27.7</assertj.version>
    <awaitility.version>4.4.1</awaitility.version>
    <asm.version>9.11.1</asm.version>
    <archunit.version>1.5.1</archunit.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
    <s3proxy.version>4.4.0</s3proxy.version>
    <elasticmq.version>1.7.1</elasticmq.version>

    <errorprone.version>2.54.0</errorprone.version>
    <googlejavaformat.version>2.0.0</googlejavaformat.version>

    <spotless.plugin.version>3.12.0</spotless.plugin.version>
    <compiler.plugin.version>3.16.0</compiler.plugin.version>
    <surefire.plugin.version>3.6.1</surefire.plugin.version>
    <jar.plugin.version>3.5.1</jar.plugin.version>
    <resources.plugin.version>3.5.0</resources.plugin.version>
    <clean.plugin.version>3.5.0</clean.plugin.version>
    <install.plugin.version>3.2.0</install.plugin.version>
    <shade.plugin.version>3.6.2</shade.plugin.version>
    <dependency.plugin.version>3.11.0</dependency.plugin.version>
    <assembly.plugin.version>3.8.0</assembly.plugin.version>
    <enforcer.plugin.version>3.8.0</enforcer.plugin.version>
    <exec.plugin.version>3.8.1</exec.plugin.version>
    <clojure.plugin.version>1.9.3</clojure.plugin.version>
    <protobuf.plugin.version>5.1.14</protobuf.plugin.version>
    <source.plugin.version>3.5.0</source.plugin.version>
    <javadoc.plugin.version>3.12.0</javadoc.plugin.version>
    <cyclonedx.plugin.version>2.9.3</cyclonedx.plugin.version>

    <!-- The modules that contain API set this to false. -->
    <maven.javadoc.skip>true</maven.javadoc.skip>

    <!-- Only the checks that can fail the build. The profile `warnings` runs the others, too. -->
    <errorprone.checks>-XepDisableAllWarnings</errorprone.checks>

    <!-- If true, only a newer .proto file regenerates the code, which recompiles every module. A new version of protoc does not. -->
    <protobuf.incremental>false</protobuf.incremental>

    <!-- Each test JVM loads and compiles the libraries again. Only modules whose tests mostly wait set more than one. -->
    <surefire.forks>1</surefire.forks>
    <!--
      The slower of the two compilers costs a test more than its code gains. Without it, the code cache defaults to 48 MB, which one
      test class with Hadoop and the AWS SDK fills. Tests block in tasks of the common pool, which would have one thread on two cores.
      scripts/test uses these options too.
    -->
    <surefire.jvm>-Xmx768m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=256m -Djava.util.concurrent.ForkJoinPool.common.parallelism=64 --enable-native-access=ALL-UNNAMED</surefire.jvm>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency><groupId>io.grpc</groupId><artifactId>grpc-bom</artifactId><version>${grpc.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-bom</artifactId><version>${protobuf.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>org.junit</groupId><artifactId>junit-bom</artifactId><version>${junit.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>org.apache.logging.log4j</groupId><artifactId>log4j-bom</artifactId><version>${log4j.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>software.amazon.awssdk</groupId><artifactId>bom</artifactId><version>${awssdk.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>com.azure</groupId><artifactId>azure-sdk-bom</artifactId><version>${azure.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>${slf4j.version}</version></dependency>
      <dependency><groupId>com.fasterxml</groupId><artifactId>aalto-xml</artifactId><version>${aalto.version}</version></dependency>
      <dependency><groupId>org.codehaus.woodstox</groupId><artifactId>stax2-api</artifactId><version>${stax2.version}</version></dependency>
      <dependency><groupId>org.rocksdb</groupId><artifactId>rocksdbjni</artifactId><version>${rocksdb.version}</version></dependency>
      <dependency><groupId>at.yawk.lz4</groupId><artifactId>lz4-java</artifactId><version>${lz4.version}</version></dependency>
      <dependency><groupId>net.java.dev.jna</groupId><artifactId>jna</artifactId><version>${jna.version}</version></dependency>
      <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId><version>${bouncycastle.version}</version></dependency>
      <dependency><groupId>com.nimbusds</groupId><artifactId>nimbus-jose-jwt</artifactId><version>${nimbus.version}</version></dependency>
      <dependency><groupId>tools.jackson.core</groupId><artifactId>jackson-core</artifactId><version>${jackson3.version}</version></dependency>
      <dependency><groupId>com.google.code.gson</groupId><artifactId>gson</artifactId><version>${gson.version}</version></dependency>
      <dependency>
        <groupId>io.netty</groupId><artifactId>netty-codec-http</artifactId><version>${netty.version}</version>
        <!-- Listings are compressed with the JDK's Deflater, outside the event loops. -->
        <exclusions><exclusion><groupId>io.netty</groupId><artifactId>netty-codec-compression</artifactId></exclusion></exclusions>
      </dependency>
      <dependency><groupId>com.bucket4j</groupId><artifactId>bucket4j_jdk17-core</artifactId><version>${bucket4j.version}</version></dependency>
      <dependency><groupId>com.github.ben-manes.caffeine</groupId><artifactId>caffeine</artifactId><version>${caffeine.version}</version></dependency>
      <!-- The S3 store uses the version that the Hadoop jar contains, so that the bill of materials covers both. -->
      <dependency><groupId>org.apache.httpcomponents.core5</groupId><artifactId>httpcore5</artifactId><version>${httpcore.version}</version></dependency>
      <dependency><groupId>org.apache.httpcomponents.core5</groupId><artifactId>httpcore5-h2</artifactId><version>${httpcore.version}</version></dependency>
      <dependency><groupId>io.dropwizard.metrics</groupId><artifactId>metrics-core</artifactId><version>${metrics.version}</version></dependency>
      <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><version>${picocli.version}</version></dependency>
      <dependency><groupId>commons-io</groupId><artifactId>commons-io</artifactId><version>${commons-io.version}</version></dependency>
      <dependency><groupId>org.apache.commons</groupId><artifactId>commons-text</artifactId><version>${commons-text.version}</version></dependency>
      <dependency><groupId>org.apache.commons</groupId><artifactId>commons-lang3</artifactId><version>${commons-lang.version}</version></dependency>
      <dependency><groupId>com.google.guava</groupId><artifactId>guava</artifactId><version>${guava.version}</version></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-common</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-proto</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-client</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-server-api</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-server</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-grpc</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-metrics-api</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-metrics-default</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-tools</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><version>${assertj.version}</version></dependency>
      <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><version>${awaitility.version}</version></dependency>
      <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit5</artifactId><version>${archunit.version}</version></dependency>
      <dependency><groupId>org.ow2.asm</groupId><artifactId>asm</artifactId><version>${asm.version}</version></dependency>
      <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId><version>${hdrhistogram.version}</version></dependency>
      <dependency><groupId>org.apache.hadoop</groupId><artifactId>hadoop-client-api</artifactId><version>${hadoop.version}</version></dependency>
      <dependency><groupId>org.apache.hadoop</groupId><artifactId>hadoop-client-runtime</artifactId><version>${hadoop.version}</version></dependency>
      <dependency><groupId>org.apache.hadoop</groupId><artifactId>hadoop-client-minicluster</artifactId><version>${hadoop.version}</version></dependency>
      <dependency><groupId>org.gaul</groupId><artifactId>s3proxy</artifactId><version>${s3proxy.version}</version></dependency>
      <dependency><groupId>org.elasticmq</groupId><artifactId>elasticmq-rest-sqs_2.13</artifactId><version>${elasticmq.version}</version></dependency>
      <dependency><groupId>org.clojure</groupId><artifactId>clojure</artifactId><version>${clojure.version}</version></dependency>
      <dependency><groupId>org.clojure</groupId><artifactId>test.check</artifactId><version>${test.check.version}</version></dependency>

      <dependency><groupId>io.cadastre</groupId><artifactId>cadastre-core</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.cadastre</groupId><artifactId>cadastre-journal</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.cadastre</groupId><artifactId>cadastre-ufs-spi</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.cadastre</groupId><artifactId>cadastre-ufs-local</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.cadastre</groupId><artifactId>cadastre-ufs-hdfs</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.cadastre</groupId><artifactId>cadastre-ufs-objects</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.cadastre</groupId><artifactId>cadastre-ufs-s3</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.cadastre</groupId><artifactId>cadastre-ufs-azure</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.cadastre</groupId><artifactId>cadastre-ufs-testing</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.cadastre</groupId><artifactId>cadastre-client</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.cadastre</groupId><artifactId>cadastre-client-hadoop</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.cadastre</groupId><artifactId>cadastre-daemon</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.cadastre</groupId><artifactId>cadastre-gateway</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.cadastre</groupId><artifactId>cadastre-cli</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.cadastre</groupId><artifactId>cadastre-server</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.cadastre</groupId><artifactId>cadastre-core</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.cadastre</groupId><artifactId>cadastre-journal</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.cadastre</groupId><artifactId>cadastre-server</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.cadastre</groupId><artifactId>cadastre-ufs-hdfs</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.cadastre</groupId><artifactId>cadastre-ufs-s3</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.cadastre</groupId><artifactId>cadastre-ufs-azure</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
    </dependencies>
  </dependencyManagement>

  <!-- What every module's tests use. -->
  <dependencies>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.junit.platform</groupId><artifactId>junit-platform-reporting</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-clean-plugin</artifactId><version>${clean.plugin.version}</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-resources-plugin</artifactId><version>${resources.plugin.version}</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId><version>${jar.plugin.version}</version><configuration><archive><manifest><addDefaultImplementationEntries>true</addDefaultImplementationEntries></manifest></archive></configuration></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-install-plugin</artifactId><version>${install.plugin.version}</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId><version>${dependency.plugin.version}</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-assembly-plugin</artifactId><version>${assembly.plugin.version}</version></plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-javadoc-plugin</artifactId>
          <version>${javadoc.plugin.version}</version>
          <configuration>
            <doclint>none</doclint>
            <quiet>true</quiet>
            <detectOfflineLinks>false</detectOfflineLinks>
          </configuration>
        </plugin>
        <plugin><groupId>org.codehaus.mojo</groupId><artifactId>exec-maven-plugin</artifactId><version>${exec.plugin.version}</version></plugin>
        <plugin><groupId>com.theoryinpractise</groupId><artifactId>clojure-maven-plugin</artifactId><version>${clojure.plugin.version}</version></plugin>
        <plugin>
          <groupId>io.github.ascopes</groupId>
          <artifactId>protobuf-maven-plugin</artifactId>
          <version>${protobuf.plugin.version}</version>
          <configuration>
            <protoc>${protobuf.version}</protoc>
            <outputDirectory>${project.build.directory}/generated-sources/protoc</outputDirectory>
            <incrementalCompilation>${protobuf.incremental}</incrementalCompilation>
            <cleanOutputDirectories>true</cleanOutputDirectories>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>${compiler.plugin.version}</version>
          <configuration>
            <parameters>true</parameters>
            <showWarnings>true</showWarnings>
            <compilerArgs>
              <arg>-XDcompilePolicy=simple</arg>
              <arg>--should-stop=ifError=FLOW</arg>
              <arg>-Xplugin:ErrorProne -XepExcludedPaths:.*/target/.* ${errorprone.checks}</arg>
            </compilerArgs>
            <annotationProcessorPaths>
              <path><groupId>com.google.errorprone</groupId><artifactId>error_prone_core</artifactId><version>${errorprone.version}</version></path>
            </annotationProcessorPaths>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>${surefire.plugin.version}</version>
          <configuration>
            <forkCount>${surefire.forks}</forkCount>
            <argLine>${surefire.jvm}</argLine>
            <trimStackTrace>false</trimStackTrace>
          </configuration>
        </plugin>
        <plugin>
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <version>${spotless.plugin.version}</version>
          <configuration>
            <java>
              <googleJavaFormat><version>${googlejavaformat.version}</version></googleJavaFormat>
              <removeUnusedImports/>
            </java>
          </configuration>
          <executions>
            <execution>
              <id>format-is-right</id>
              <phase>process-sources</phase>
              <goals><goal>check</goal></goals>
            </execution>
          </executions>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin><groupId>com.diffplug.spotless</groupId><artifactId>spotless-maven-plugin</artifactId></plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>${enforcer.plugin.version}</version>
        <executions>
          <execution>
            <id>tools</id>
            <goals><goal>enforce</goal></goals>
            <configuration>
              <rules>
                <requireMavenVersion><version>[3.10.0,)</version></requireMavenVersion>
                <requireJavaVersion><version>[25,)</version></requireJavaVersion>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>warnings</id>
      <properties>
        <errorprone.checks>-XepDisableWarningsInGeneratedCode -XepAllSuggestionsAsWarnings -Xep:FutureReturnValueIgnored:OFF</errorprone.checks>
      </properties>
    </profile>
    <!--
      For scripts/quickstart: builds the installation without static analysis, tests or tarball. It has its own build directory,
      so that a later build does not take these unchecked classes for up to date.
    -->
    <profile>
      <id>quickstart</id>
      <build>
        <directory>${project.basedir}/target/quickstart</directory>
        <pluginManagement>
          <plugins>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-compiler-plugin</artifactId>
              <configuration>
                <proc>none</proc>
                <compilerArgs combine.self="override"/>
                <annotationProcessorPaths combine.self="override"/>
              </configuration>
              <executions><execution><id>default-testCompile</id><phase>none</phase></execution></executions>
            </plugin>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-resources-plugin</artifactId>
              <executions><execution><id>default-testResources</id><phase>none</phase></execution></executions>
            </plugin>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-surefire-plugin</artifactId>
              <executions><execution><id>default-test</id><phase>none</phase></execution></executions>
            </plugin>
            <plugin>
              <groupId>com.diffplug.spotless</groupId>
              <artifactId>spotless-maven-plugin</artifactId>
              <executions><execution><id>format-is-right</id><phase>none</phase></execution></executions>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
    <!-- For scripts/release: source jars, and Javadoc jars of the API. -->
    <profile>
      <id>release</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-source-plugin</artifactId>
            <version>${source.plugin.version}</version>
            <executions><execution><goals><goal>jar-no-fork</goal></goals></execution></executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-javadoc-plugin</artifactId>
            <executions><execution><goals><goal>jar</goal></goals></execution></executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
