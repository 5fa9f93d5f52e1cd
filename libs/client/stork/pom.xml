<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.groupmembership</groupId><artifactId>groupmembership</artifactId><version>${revision}</version><relativePath>../../..</relativePath></parent>
  <artifactId>groupmembership-client-stork</artifactId>
  <name>libs/client/stork</name>
  <properties>
    <maven.compiler.release>${library.release}</maven.compiler.release>
    <!-- Stork's processor says that it is older than this Java -->
    <compiler.failOnWarning>false</compiler.failOnWarning>
  </properties>
  <dependencies>
    <dependency><groupId>io.groupmembership</groupId><artifactId>groupmembership-client</artifactId></dependency>
    <dependency><groupId>io.smallrye.stork</groupId><artifactId>stork-core</artifactId></dependency>
    <dependency><groupId>io.groupmembership</groupId><artifactId>groupmembership-testing</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin><groupId>com.github.siom79.japicmp</groupId><artifactId>japicmp-maven-plugin</artifactId></plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <!-- it writes the classes by which Stork finds and configures a discovery -->
          <annotationProcessorPaths combine.children="append">
            <path><groupId>io.smallrye.stork</groupId><artifactId>stork-configuration-generator</artifactId><version>${stork.version}</version></path>
          </annotationProcessorPaths>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
