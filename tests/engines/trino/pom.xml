<?xml version="1.0" encoding="UTF-8"?>
<!-- Resolves one class path of a Trino server, that of -Dmodule=NAME. See install_trino in ../lib.sh. -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.cadastre</groupId>
  <artifactId>cadastre-tests-trino</artifactId>
  <version>0.6.0</version>
  <packaging>pom</packaging>
  <properties>
    <trino.version>483</trino.version>
    <module>trino-main</module>
  </properties>
  <dependencyManagement>
    <dependencies>
      <dependency><groupId>io.trino</groupId><artifactId>trino-root</artifactId><version>${trino.version}</version><type>pom</type><scope>import</scope></dependency>
    </dependencies>
  </dependencyManagement>
  <dependencies>
    <dependency><groupId>io.trino</groupId><artifactId>${module}</artifactId><version>${trino.version}</version></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <version>3.11.0</version>
        <configuration><includeScope>runtime</includeScope><prependGroupId>true</prependGroupId></configuration>
      </plugin>
    </plugins>
  </build>
</project>
