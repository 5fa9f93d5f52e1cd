<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.groupmembership</groupId><artifactId>groupmembership</artifactId><version>${revision}</version><relativePath>../../..</relativePath></parent>
  <artifactId>groupmembership-client-spring</artifactId>
  <name>libs/client/spring</name>
  <properties>
    <maven.compiler.release>${library.release}</maven.compiler.release>
  </properties>
  <dependencies>
    <dependency><groupId>io.groupmembership</groupId><artifactId>groupmembership-client</artifactId></dependency>
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-autoconfigure</artifactId></dependency>
    <dependency><groupId>org.springframework.cloud</groupId><artifactId>spring-cloud-commons</artifactId><optional>true</optional></dependency>
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-health</artifactId><optional>true</optional></dependency>
    <dependency><groupId>io.projectreactor</groupId><artifactId>reactor-core</artifactId><optional>true</optional></dependency>
    <dependency><groupId>io.groupmembership</groupId><artifactId>groupmembership-testing</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin><groupId>com.github.siom79.japicmp</groupId><artifactId>japicmp-maven-plugin</artifactId></plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-surefire-plugin</artifactId>
        <!-- the tests must find no agent, even if the build runs in a pod -->
        <configuration><excludedEnvironmentVariables>KUBERNETES_SERVICE_HOST,GM_AGENT</excludedEnvironmentVariables></configuration>
      </plugin>
    </plugins>
  </build>
</project>
