<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>consumers</groupId>
    <artifactId>consumers</artifactId>
    <version>1</version>
  </parent>
  <artifactId>embedded-app</artifactId>

  <dependencies>
    <dependency>
      <groupId>synod</groupId>
      <artifactId>embedded</artifactId>
    </dependency>
  </dependencies>

  <!-- The jars of ZooKeeper share a package, so they cannot be modules. They bring Netty 4.1 and Logback. -->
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
          <groupId>org.apache.zookeeper</groupId>
          <artifactId>zookeeper</artifactId>
          <version>3.10.0</version>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
