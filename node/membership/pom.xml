<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.groupmembership</groupId><artifactId>groupmembership</artifactId><version>${revision}</version><relativePath>../..</relativePath></parent>
  <artifactId>groupmembership-membership</artifactId>
  <name>node/membership</name>
  <properties>
    <test.forks>${test.cores}</test.forks>
    <!-- the simulator runs long enough for the second compiler -->
    <test.jvm.speed>-XX:+UseSerialGC</test.jvm.speed>
  </properties>
  <dependencies>
    <dependency><groupId>io.groupmembership</groupId><artifactId>groupmembership-protocol</artifactId></dependency>
    <!-- the simulator runs the agent too -->
    <dependency><groupId>io.groupmembership</groupId><artifactId>groupmembership-agent-rules</artifactId><scope>test</scope></dependency>
    <dependency><groupId>net.jqwik</groupId><artifactId>jqwik</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.code-intelligence</groupId><artifactId>jazzer-junit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.groupmembership</groupId><artifactId>groupmembership-testing</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
