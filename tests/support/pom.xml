<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.groupmembership</groupId><artifactId>groupmembership</artifactId><version>${revision}</version><relativePath>../..</relativePath></parent>
  <artifactId>groupmembership-testing</artifactId>
  <name>tests/support</name>
  <dependencies>
    <dependency><groupId>org.junit.platform</groupId><artifactId>junit-platform-launcher</artifactId></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter-api</artifactId></dependency>
  </dependencies>
  <build>
    <plugins>
      <!-- Quarkus's test processes share an index file, and corrupt it if they write it at the same time
           (quarkusio/quarkus#54579). This takes the corrected class, so modules must list this one before quarkus-junit.
           Remove it with Quarkus 3.37 or newer. -->
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>test-indexer</id><phase>process-classes</phase><goals><goal>unpack</goal></goals>
            <configuration>
              <artifact>io.quarkus:quarkus-test-common:3.37.0</artifact>
              <includes>**/TestClassIndexer*.class</includes>
              <outputDirectory>${project.build.outputDirectory}</outputDirectory>
              <overWriteReleases>true</overWriteReleases>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
