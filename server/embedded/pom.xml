<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>synod</groupId>
    <artifactId>synod</artifactId>
    <version>0.5.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>embedded</artifactId>
  <name>Synod: embedded</name>
  <description>Servers and ensembles inside the JVM of a test, with faults on request.</description>

  <properties>
    <module.name>synod.embedded</module.name>
    <library.skip>false</library.skip>
    <!-- The client of Apache ZooKeeper gives applications this line of Netty, so the example runs with it. -->
    <application.netty.version>4.1.130.Final</application.netty.version>
  </properties>

  <dependencies>
    <!-- The jar contains the server with its Netty, Jackson, LZ4 and ClickHouse's hash. As an optional dependency, it passes neither these nor Logback on. -->
    <dependency>
      <groupId>synod</groupId>
      <artifactId>server</artifactId>
      <optional>true</optional>
    </dependency>
    <!-- The same holds for the lock port, with its gRPC, protobuf and Guava. -->
    <dependency>
      <groupId>synod</groupId>
      <artifactId>lock-gateway</artifactId>
      <optional>true</optional>
    </dependency>
    <!-- The other dependencies of both. -->
    <dependency>
      <groupId>synod</groupId>
      <artifactId>lock-verifier</artifactId>
    </dependency>
    <dependency>
      <groupId>synod</groupId>
      <artifactId>replica</artifactId>
    </dependency>
    <dependency>
      <groupId>synod</groupId>
      <artifactId>client</artifactId>
    </dependency>
    <dependency>
      <groupId>com.github.luben</groupId>
      <artifactId>zstd-jni</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jctools</groupId>
      <artifactId>jctools-core</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <!-- Only the extension needs it. The application brings its own. -->
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter-api</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>synod</groupId>
      <artifactId>lock-client</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.curator</groupId>
      <artifactId>curator-recipes</artifactId>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>io.netty</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.apache.curator</groupId>
      <artifactId>curator-test</artifactId>
      <version>${curator.version}</version>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>io.netty</groupId>
          <artifactId>*</artifactId>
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

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <!-- Otherwise a second build would keep the server of the first one. -->
          <forceCreation>true</forceCreation>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-shade-plugin</artifactId>
        <version>3.6.2</version>
        <executions>
          <execution>
            <goals>
              <goal>shade</goal>
            </goals>
            <configuration>
              <createDependencyReducedPom>false</createDependencyReducedPom>
              <artifactSet>
                <includes>
                  <include>synod:server</include>
                  <include>synod:lock-gateway</include>
                  <include>synod:lock-protocol</include>
                  <include>io.grpc:*</include>
                  <include>io.perfmark:perfmark-api</include>
                  <include>com.google.protobuf:protobuf-java</include>
                  <include>com.google.guava:*</include>
                  <include>io.netty:*</include>
                  <include>at.yawk.lz4:lz4-java</include>
                  <include>com.clickhouse:clickhouse-data</include>
                  <include>tools.jackson.core:jackson-core</include>
                </includes>
              </artifactSet>
              <relocations>
                <relocation>
                  <pattern>io.netty</pattern>
                  <shadedPattern>synod.shaded.io.netty</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>net.jpountz</pattern>
                  <shadedPattern>synod.shaded.net.jpountz</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>com.clickhouse</pattern>
                  <shadedPattern>synod.shaded.com.clickhouse</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>tools.jackson</pattern>
                  <shadedPattern>synod.shaded.tools.jackson</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>io.grpc</pattern>
                  <shadedPattern>synod.shaded.io.grpc</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>io.perfmark</pattern>
                  <shadedPattern>synod.shaded.io.perfmark</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>com.google</pattern>
                  <shadedPattern>synod.shaded.com.google</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>synod.locks.v1</pattern>
                  <shadedPattern>synod.shaded.synod.locks.v1</shadedPattern>
                  <excludes>
                    <!-- The name of the service on the wire. -->
                    <exclude>synod.locks.v1.Locks</exclude>
                  </excludes>
                </relocation>
              </relocations>
              <filters>
                <filter>
                  <!-- Native code, and descriptions with the original names of the classes. -->
                  <artifact>io.netty:*</artifact>
                  <excludes>
                    <exclude>META-INF/**</exclude>
                  </excludes>
                </filter>
                <filter>
                  <artifact>at.yawk.lz4:lz4-java</artifact>
                  <includes>
                    <include>net/jpountz/lz4/*.class</include>
                    <include>net/jpountz/util/*.class</include>
                  </includes>
                </filter>
                <filter>
                  <artifact>com.clickhouse:clickhouse-data</artifact>
                  <includes>
                    <include>com/clickhouse/data/ClickHouseCityHash.class</include>
                  </includes>
                </filter>
                <filter>
                  <artifact>tools.jackson.core:jackson-core</artifact>
                  <includes>
                    <include>tools/**</include>
                    <include>META-INF/NOTICE</include>
                    <include>META-INF/*-LICENSE</include>
                  </includes>
                </filter>
                <filter>
                  <artifact>synod:server</artifact>
                  <excludes>
                    <exclude>META-INF/**</exclude>
                  </excludes>
                </filter>
                <filter>
                  <artifact>synod:lock-*</artifact>
                  <includes>
                    <include>**/*.class</include>
                  </includes>
                </filter>
                <filter>
                  <artifact>io.grpc:*</artifact>
                  <includes>
                    <include>io/**/*.class</include>
                  </includes>
                </filter>
                <filter>
                  <artifact>io.perfmark:*</artifact>
                  <includes>
                    <include>io/**/*.class</include>
                  </includes>
                </filter>
                <filter>
                  <artifact>com.google.*:*</artifact>
                  <includes>
                    <include>com/**/*.class</include>
                  </includes>
                </filter>
              </filters>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- An automatic module cannot require SLF4J. The descriptor is added last, because the shading would drop it. -->
      <plugin>
        <groupId>org.moditect</groupId>
        <artifactId>moditect-maven-plugin</artifactId>
        <version>1.3.0.Final</version>
        <executions>
          <execution>
            <phase>package</phase>
            <goals>
              <goal>add-module-info</goal>
            </goals>
            <configuration>
              <overwriteExistingFiles>true</overwriteExistingFiles>
              <jvmVersion>25</jvmVersion>
              <module>
                <moduleInfoSource>
                  open module synod.embedded {
                    requires com.github.luben.zstd_jni;
                    requires java.logging;
                    requires java.naming;
                    requires java.security.jgss;
                    requires java.security.sasl;
                    requires jdk.jfr;
                    requires jdk.management;
                    requires jdk.unsupported;
                    requires org.jctools.core;
                    requires org.slf4j;
                    requires static org.junit.jupiter.api;
                    requires transitive synod.client;
                    requires synod.consensus;
                    requires synod.lock.verifier;
                    requires synod.protocol;
                    requires synod.replica;
                    requires synod.storage;
                    exports synod.embedded;
                  }
                </moduleInfoSource>
              </module>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>application</id>
            <phase>pre-integration-test</phase>
            <goals>
              <goal>copy</goal>
            </goals>
            <configuration>
              <outputDirectory>${project.build.directory}/application-lib</outputDirectory>
              <artifactItems>
                <artifactItem>
                  <groupId>org.junit.platform</groupId>
                  <artifactId>junit-platform-console-standalone</artifactId>
                  <version>${junit.version}</version>
                </artifactItem>
                <artifactItem>
                  <groupId>io.netty</groupId>
                  <artifactId>netty-common</artifactId>
                  <version>${application.netty.version}</version>
                </artifactItem>
                <artifactItem>
                  <groupId>io.netty</groupId>
                  <artifactId>netty-buffer</artifactId>
                  <version>${application.netty.version}</version>
                </artifactItem>
                <artifactItem>
                  <groupId>io.netty</groupId>
                  <artifactId>netty-resolver</artifactId>
                  <version>${application.netty.version}</version>
                </artifactItem>
                <artifactItem>
                  <groupId>io.netty</groupId>
                  <artifactId>netty-transport</artifactId>
                  <version>${application.netty.version}</version>
                </artifactItem>
                <artifactItem>
                  <groupId>io.netty</groupId>
                  <artifactId>netty-codec</artifactId>
                  <version>${application.netty.version}</version>
                </artifactItem>
                <artifactItem>
                  <groupId>io.netty</groupId>
                  <artifactId>netty-handler</artifactId>
                  <version>${application.netty.version}</version>
                </artifactItem>
              </artifactItems>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
      </plugin>
    </plugins>
  </build>
</project>
