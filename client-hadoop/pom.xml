<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.cadastre</groupId>
    <artifactId>cadastre</artifactId>
    <version>0.6.0</version>
  </parent>
  <artifactId>cadastre-client-hadoop</artifactId>
  <description>cadastre:// for Hadoop, Spark and Hive: one jar that needs only Hadoop</description>
  <properties>
    <maven.javadoc.skip>false</maven.javadoc.skip>
    <!-- The oldest supported Hadoop does not run on Java 25, so scripts/test runs these tests on Java 17. -->
    <maven.compiler.testRelease>17</maven.compiler.testRelease>
  </properties>
  <dependencies>
    <!-- Optional, because the jar contains them. They must run on Java 8, which Jackson 3 does not. -->
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-core</artifactId><version>${jackson.version}</version><optional>true</optional></dependency>
    <dependency><groupId>org.apache.httpcomponents.core5</groupId><artifactId>httpcore5</artifactId><optional>true</optional></dependency>
    <!-- Provided: the engine has its own. -->
    <dependency><groupId>org.apache.hadoop</groupId><artifactId>hadoop-client-api</artifactId><version>${hadoop.oldest.version}</version><scope>provided</scope></dependency>
    <dependency><groupId>org.apache.hadoop</groupId><artifactId>hadoop-client-runtime</artifactId><version>${hadoop.oldest.version}</version><scope>test</scope></dependency>
    <dependency>
      <groupId>io.cadastre</groupId>
      <artifactId>cadastre-core</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
      <exclusions>
        <exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.apache.hadoop</groupId>
      <artifactId>hadoop-distcp</artifactId>
      <version>${hadoop.oldest.version}</version>
      <scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit5</artifactId><scope>test</scope></dependency>
    <!-- For DistCp. The client jars have only a shaded copy. -->
    <dependency><groupId>commons-cli</groupId><artifactId>commons-cli</artifactId><version>${commons-cli.version}</version><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <executions>
          <!-- Engines run on Java 8, too. -->
          <execution><id>default-compile</id><configuration><release>8</release><compilerArgs combine.children="append"><arg>-Xlint:-options</arg></compilerArgs></configuration></execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <!-- Otherwise the next plugin would take its own last output for its input. -->
          <execution><id>default-jar</id><configuration><forceCreation>true</forceCreation></configuration></execution>
          <!-- tests/hadoop runs this test with the newest Hadoop. -->
          <execution>
            <id>tests</id>
            <goals><goal>test-jar</goal></goals>
            <configuration><includes><include>io/cadastre/hadoop/stack/**</include></includes></configuration>
          </execution>
        </executions>
      </plugin>
      <!-- Engines have their own versions of these libraries, so the jar has them under other names, and registers none of their services. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-shade-plugin</artifactId>
        <version>${shade.plugin.version}</version>
        <executions>
          <execution>
            <goals><goal>shade</goal></goals>
            <configuration>
              <createDependencyReducedPom>false</createDependencyReducedPom>
              <minimizeJar>true</minimizeJar>
              <relocations>
                <relocation><pattern>com.fasterxml.jackson</pattern><shadedPattern>io.cadastre.hadoop.shaded.jackson</shadedPattern></relocation>
                <relocation><pattern>org.apache.hc</pattern><shadedPattern>io.cadastre.hadoop.shaded.hc</shadedPattern></relocation>
              </relocations>
              <filters>
                <filter>
                  <artifact>com.fasterxml.jackson.core:*</artifact>
                  <excludes><exclude>META-INF/MANIFEST.MF</exclude><exclude>META-INF/services/**</exclude><exclude>META-INF/versions/**</exclude></excludes>
                </filter>
                <!-- Jackson has the same LICENSE. -->
                <filter>
                  <artifact>org.apache.httpcomponents.core5:*</artifact>
                  <excludes><exclude>META-INF/MANIFEST.MF</exclude><exclude>META-INF/DEPENDENCIES</exclude><exclude>META-INF/LICENSE</exclude></excludes>
                </filter>
              </filters>
              <transformers>
                <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer"><resource>META-INF/NOTICE</resource></transformer>
              </transformers>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- Only the API; see docs/reference/compatibility.md. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-javadoc-plugin</artifactId>
        <configuration>
          <sourceFileIncludes><include>io/cadastre/hadoop/*.java</include></sourceFileIncludes>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
