<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.groupmembership</groupId><artifactId>groupmembership</artifactId><version>${revision}</version></parent>
  <artifactId>groupmembership-deploy</artifactId>
  <name>deploy</name>
  <properties>
    <!-- there is nothing to install -->
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
    <!-- the label org.opencontainers.image.source, if you publish the images -->
    <image.source/>
    <!-- false: no AOT caches, so no training -->
    <image.cache>true</image.cache>
    <!-- any other value is refused, because only gm push pushes -->
    <image.registry>none</image.registry>
  </properties>
  <dependencies>
    <!-- only for the order of the build -->
    <dependency>
      <groupId>io.groupmembership</groupId><artifactId>groupmembership-node</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>io.groupmembership</groupId><artifactId>groupmembership-operator</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>io.groupmembership</groupId><artifactId>groupmembership-sidecar</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>io.groupmembership</groupId><artifactId>groupmembership-bench</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.apache.commons</groupId><artifactId>commons-compress</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.groupmembership</groupId><artifactId>groupmembership-testing</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId>
        <configuration><skipIfEmpty>true</skipIfEmpty></configuration>
      </plugin>
      <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-failsafe-plugin</artifactId></plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-enforcer-plugin</artifactId>
        <executions>
          <execution>
            <id>no-push</id><goals><goal>enforce</goal></goals>
            <configuration>
              <rules>
                <requireProperty>
                  <property>image.registry</property><regex>none</regex>
                  <regexMessage>Maven does not push the images: run ./gm push REGISTRY</regexMessage>
                </requireProperty>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- Helm and Kustomize read these files without a build, so the version is copied into them -->
      <plugin>
        <groupId>com.diffplug.spotless</groupId><artifactId>spotless-maven-plugin</artifactId>
        <configuration>
          <formats>
            <format>
              <includes><include>helm/*/Chart.yaml</include><include>kustomize/base/*.yaml</include><include>samples/backups.yaml</include></includes>
              <replaceRegex>
                <name>version</name>
                <searchRegex>(?m)(^version: |^appVersion: |newTag: |groupmembership/(?:operator|cli):)\S+$</searchRegex>
                <replacement>$1${project.version}</replacement>
              </replaceRegex>
            </format>
          </formats>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId><artifactId>exec-maven-plugin</artifactId><version>${exec-plugin.version}</version>
        <configuration><skip>${image.skip}</skip></configuration>
        <executions>
          <execution>
            <id>images</id><phase>package</phase><goals><goal>exec</goal></goals>
            <configuration>
              <executable>${project.basedir}/images/build</executable>
              <arguments><argument>${project.version}</argument></arguments>
              <environmentVariables>
                <JAVA_HOME>${java.home}</JAVA_HOME>
                <IMAGE_SOURCE>${image.source}</IMAGE_SOURCE>
                <IMAGE_CACHE>${image.cache}</IMAGE_CACHE>
              </environmentVariables>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
