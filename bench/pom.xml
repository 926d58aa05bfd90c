<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.cadastre</groupId>
    <artifactId>cadastre</artifactId>
    <version>0.6.0</version>
  </parent>
  <artifactId>cadastre-bench</artifactId>
  <description>Measures; not part of the installation</description>
  <dependencies>
    <dependency><groupId>io.cadastre</groupId><artifactId>cadastre-client</artifactId></dependency>
    <dependency><groupId>io.cadastre</groupId><artifactId>cadastre-journal</artifactId></dependency>
    <dependency><groupId>io.cadastre</groupId><artifactId>cadastre-cli</artifactId></dependency>
    <!-- The masters, which run as processes of their own. -->
    <dependency><groupId>io.cadastre</groupId><artifactId>cadastre-server</artifactId></dependency>
    <dependency><groupId>io.cadastre</groupId><artifactId>cadastre-ufs-local</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId></dependency>
    <dependency><groupId>io.cadastre</groupId><artifactId>cadastre-core</artifactId><type>test-jar</type><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <!-- The class path of scripts/bench, and of the checks that are written in Java. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>class-path</id>
            <phase>package</phase>
            <goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputDirectory>${project.build.directory}/lib</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
