<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>consumers</groupId>
    <artifactId>consumers</artifactId>
    <version>1</version>
  </parent>
  <artifactId>jta-app</artifactId>

  <dependencies>
    <dependency>
      <groupId>synod</groupId>
      <artifactId>jta</artifactId>
    </dependency>
    <dependency>
      <groupId>com.h2database</groupId>
      <artifactId>h2</artifactId>
      <version>2.6.260</version>
    </dependency>
  </dependencies>

  <profiles>
    <!-- The module jakarta.transaction requires CDI. -->
    <profile>
      <id>module-path</id>
      <dependencies>
        <dependency>
          <groupId>jakarta.enterprise</groupId>
          <artifactId>jakarta.enterprise.cdi-api</artifactId>
          <version>5.0.0</version>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
