<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>consumers</groupId>
    <artifactId>consumers</artifactId>
    <version>1</version>
  </parent>
  <artifactId>client-app</artifactId>

  <dependencies>
    <dependency>
      <groupId>synod</groupId>
      <artifactId>client</artifactId>
    </dependency>
  </dependencies>
</project>
