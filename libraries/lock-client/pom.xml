<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>synod</groupId>
    <artifactId>synod</artifactId>
    <version>0.5.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>lock-client</artifactId>
  <name>Synod: lock client</name>

  <properties>
    <module.name>synod.lock.client</module.name>
    <library.skip>false</library.skip>
    <protobuf.version>${protobuf.oldest.version}</protobuf.version>
  </properties>

  <dependencies>
    <dependency>
      <groupId>synod</groupId>
      <artifactId>client</artifactId>
    </dependency>
    <dependency>
      <groupId>synod</groupId>
      <artifactId>lock-protocol</artifactId>
    </dependency>
    <dependency>
      <groupId>synod</groupId>
      <artifactId>lock-verifier</artifactId>
    </dependency>
    <!-- Its Netty is in packages of its own, so it cannot collide with that of the application. -->
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-netty-shaded</artifactId>
      <scope>runtime</scope>
      <exclusions>
        <!-- The edition for Android. lock-protocol brings the one for the JRE. -->
        <exclusion>
          <groupId>com.google.guava</groupId>
          <artifactId>guava</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>synod</groupId>
      <artifactId>code-rules</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>synod</groupId>
      <artifactId>testkit</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
