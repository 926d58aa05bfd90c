<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.cadastre</groupId>
    <artifactId>cadastre</artifactId>
    <version>0.6.0</version>
  </parent>
  <artifactId>cadastre-tests-distributed</artifactId>

  <dependencies>
    <dependency><groupId>org.clojure</groupId><artifactId>clojure</artifactId></dependency>
    <dependency><groupId>org.clojure</groupId><artifactId>test.check</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.cadastre</groupId><artifactId>cadastre-client</artifactId></dependency>
    <dependency><groupId>io.cadastre</groupId><artifactId>cadastre-journal</artifactId></dependency>
    <!-- Starts masters and loads for the checks that are written in Java. -->
    <dependency><groupId>io.cadastre</groupId><artifactId>cadastre-bench</artifactId><version>${project.version}</version></dependency>
  </dependencies>

  <build>
    <resources>
      <resource><directory>src/main/clojure</directory></resource>
    </resources>
    <plugins>
      <!-- Loads every namespace, so that one that does not compile fails the build; then runs clojure.test. -->
      <plugin>
        <groupId>com.theoryinpractise</groupId>
        <artifactId>clojure-maven-plugin</artifactId>
        <configuration>
          <sourceDirectories><sourceDirectory>src/main/clojure</sourceDirectory></sourceDirectories>
          <testSourceDirectories><testSourceDirectory>src/test/clojure</testSourceDirectory></testSourceDirectories>
          <temporaryOutputDirectory>true</temporaryOutputDirectory>
          <vmargs>-XX:+UseSerialGC -XX:TieredStopAtLevel=1</vmargs>
        </configuration>
        <executions>
          <execution><id>compile</id><phase>compile</phase><goals><goal>compile</goal></goals></execution>
          <execution><id>test</id><phase>test</phase><goals><goal>test</goal></goals></execution>
        </executions>
      </plugin>
      <!-- What scripts/lib/jepsen puts on the class path beside the installation. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>clojure-jars</id>
            <phase>process-resources</phase>
            <goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <includeGroupIds>org.clojure</includeGroupIds>
              <includeScope>runtime</includeScope>
              <outputDirectory>${project.build.directory}/lib</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
