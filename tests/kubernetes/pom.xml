<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.groupmembership</groupId><artifactId>groupmembership</artifactId><version>${revision}</version><relativePath>../..</relativePath></parent>
  <artifactId>groupmembership-e2e-kubernetes</artifactId>
  <name>tests/kubernetes</name>
  <properties>
    <!-- classes that run side by side, each process on a Kubernetes of its own -->
    <it.forks>${test.half-the-cores}</it.forks>
  </properties>
  <dependencies>
    <dependency><groupId>io.groupmembership</groupId><artifactId>groupmembership-e2e-client</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.groupmembership</groupId><artifactId>groupmembership-client</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.groupmembership</groupId><artifactId>groupmembership-crds</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.groupmembership</groupId><artifactId>groupmembership-certificates</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.groupmembership</groupId><artifactId>groupmembership-testing</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.fasterxml.jackson.dataformat</groupId><artifactId>jackson-dataformat-yaml</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-client</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.testcontainers</groupId><artifactId>testcontainers-k3s</artifactId><scope>test</scope></dependency>
    <!-- for the order of the build alone: its images run, and the other tests take both processors -->
    <dependency>
      <groupId>io.groupmembership</groupId><artifactId>groupmembership-e2e</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>io.groupmembership</groupId><artifactId>groupmembership-deploy</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId>
        <configuration><skipIfEmpty>true</skipIfEmpty></configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <forkCount>${it.forks}</forkCount>
          <!-- the longest classes come first, so that all processes end at about the same time -->
          <runOrder>reversealphabetical</runOrder>
          <systemPropertyVariables>
            <gm.home>${project.basedir}/../..</gm.home>
            <gm.version>${project.version}</gm.version>
            <gm.server-file>${project.build.directory}/server-${surefire.forkNumber}</gm.server-file>
          </systemPropertyVariables>
          <environmentVariables>
            <!-- nodes that live for minutes: the second compiler would take a third of their processor time -->
            <GM_NODE_JAVA_OPTIONS>-XX:TieredStopAtLevel=1</GM_NODE_JAVA_OPTIONS>
            <!-- its own images can't be pulled everywhere; what the tests start ends with them -->
            <TESTCONTAINERS_RYUK_DISABLED>true</TESTCONTAINERS_RYUK_DISABLED>
            <TESTCONTAINERS_CHECKS_DISABLE>true</TESTCONTAINERS_CHECKS_DISABLE>
            <!-- else it looks for the engine's address by a container of an image that it pulls -->
            <TESTCONTAINERS_HOST_OVERRIDE>localhost</TESTCONTAINERS_HOST_OVERRIDE>
          </environmentVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>
  <profiles>
    <profile>
      <!-- there is only one Kubernetes, and some classes stop its operator -->
      <id>given-kubernetes</id>
      <activation><property><name>env.GM_TEST_KUBECONFIG</name></property></activation>
      <properties><it.forks>1</it.forks></properties>
    </profile>
  </profiles>
</project>
