<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>synod</groupId>
    <artifactId>synod</artifactId>
    <version>0.5.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>lock-protocol</artifactId>
  <name>Synod: lock protocol</name>
  <description>The protobuf schema of the lock service and the classes that protoc generates from it.</description>

  <properties>
    <module.name>synod.lock.protocol</module.name>
    <library.skip>false</library.skip>
    <protobuf.version>${protobuf.oldest.version}</protobuf.version>
    <!-- There is no code except what protoc generates. -->
    <maven.test.skip>true</maven.test.skip>
  </properties>

  <dependencies>
    <!-- gRPC asks for the edition for Android, which lacks methods that applications use. Maven prefers this nearer entry. -->
    <dependency>
      <groupId>com.google.guava</groupId>
      <artifactId>guava</artifactId>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-protobuf</artifactId>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-stub</artifactId>
    </dependency>
    <dependency>
      <groupId>com.google.protobuf</groupId>
      <artifactId>protobuf-java</artifactId>
    </dependency>
  </dependencies>

  <build>
    <!-- The jar and the sources jar contain the schema. This list replaces that of the parent. -->
    <resources>
      <resource>
        <directory>src/main/proto</directory>
      </resource>
      <resource>
        <directory>${project.basedir}/../..</directory>
        <targetPath>META-INF</targetPath>
        <includes>
          <include>LICENSE</include>
        </includes>
      </resource>
    </resources>
    <plugins>
      <plugin>
        <groupId>io.github.ascopes</groupId>
        <artifactId>protobuf-maven-plugin</artifactId>
        <version>5.1.14</version>
        <!-- It runs only if the schema has changed, and deletes no class. After a new generator version or a renamed message, run mvn clean. -->
        <configuration>
          <protoc>${protoc.version}</protoc>
          <sourceDirectories>
            <sourceDirectory>${project.basedir}/src/main/proto</sourceDirectory>
          </sourceDirectories>
          <!-- In a checkout that has built an older commit, the default directory has a second copy of each class. -->
          <outputDirectory>${project.build.directory}/generated-sources/protoc</outputDirectory>
          <!-- The schema imports nothing. -->
          <ignoreProjectDependencies>true</ignoreProjectDependencies>
          <plugins>
            <plugin kind="binary-maven">
              <groupId>io.grpc</groupId>
              <artifactId>protoc-gen-grpc-java</artifactId>
              <version>${grpc.generator.version}</version>
              <options>@generated=omit</options>
            </plugin>
          </plugins>
        </configuration>
        <executions>
          <execution>
            <goals>
              <goal>generate</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
      <!-- The rules of this project do not apply to generated code. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <compilerArgs combine.self="override"></compilerArgs>
          <annotationProcessorPaths combine.self="override"></annotationProcessorPaths>
          <proc>none</proc>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
