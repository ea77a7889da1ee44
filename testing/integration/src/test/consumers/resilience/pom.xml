<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>consumers</groupId>
    <artifactId>consumers</artifactId>
    <version>1</version>
  </parent>
  <artifactId>resilience-app</artifactId>

  <dependencies>
    <dependency>
      <groupId>synod</groupId>
      <artifactId>resilience</artifactId>
    </dependency>
    <dependency>
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-core</artifactId>
      <version>1.18.1</version>
    </dependency>
  </dependencies>

  <!-- For the check of the adapter. The jars of ZooKeeper share a package, so they cannot be modules. -->
  <profiles>
    <profile>
      <id>class-path</id>
      <activation>
        <property>
          <name>profile</name>
          <value>!module-path</value>
        </property>
      </activation>
      <dependencies>
        <dependency>
          <groupId>org.apache.curator</groupId>
          <artifactId>curator-framework</artifactId>
          <version>5.9.0</version>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
