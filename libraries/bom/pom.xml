<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <!-- No parent: an import would also bring the parent's versions of Netty, Guava and JUnit into the application. -->
  <groupId>synod</groupId>
  <artifactId>bom</artifactId>
  <version>0.1.0-SNAPSHOT</version>
  <packaging>pom</packaging>
  <name>Synod: bill of materials</name>
  <description>One version for all libraries of Synod.</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0</url>
    </license>
  </licenses>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>synod</groupId>
        <artifactId>client</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>synod</groupId>
        <artifactId>jta</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>synod</groupId>
        <artifactId>lock-client</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>synod</groupId>
        <artifactId>lock-protocol</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>synod</groupId>
        <artifactId>lock-verifier</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>synod</groupId>
        <artifactId>protocol</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>synod</groupId>
        <artifactId>resilience</artifactId>
        <version>${project.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <artifactId>maven-clean-plugin</artifactId>
          <version>3.4.1</version>
        </plugin>
        <plugin>
          <artifactId>maven-install-plugin</artifactId>
          <version>3.1.4</version>
        </plugin>
        <plugin>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>3.1.4</version>
        </plugin>
      </plugins>
    </pluginManagement>
  </build>
</project>
