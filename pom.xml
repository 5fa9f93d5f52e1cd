<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.groupmembership</groupId>
  <artifactId>groupmembership</artifactId>
  <version>${revision}</version>
  <packaging>pom</packaging>
  <name>Group membership</name>
  <description>Knows which processes are alive, and tells everybody in the same order</description>

  <modules>
    <module>tests/support</module>
    <module>libs/certificates</module>
    <module>libs/protocol</module>
    <module>libs/client</module>
    <module>libs/client/stork</module>
    <module>libs/client/spring</module>
    <module>sidecar/rules</module>
    <module>node/membership</module>
    <module>node</module>
    <module>crds</module>
    <module>operator</module>
    <module>sidecar</module>
    <module>cli</module>
    <module>cli/bench</module>
    <module>deploy</module>
    <module>deploy/packages</module>
    <module>tests/client</module>
    <module>tests/processes</module>
    <module>tests/kubernetes</module>
  </modules>

  <properties>
    <!-- the version of all release files; mvn spotless:apply copies it into charts and manifests -->
    <revision>0.7.0</revision>
    <maven.compiler.release>25</maven.compiler.release>
    <maven.compiler.testRelease>25</maven.compiler.testRelease>
    <!-- for the libraries that applications use -->
    <library.release>17</library.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-11-01T00:00:00Z</project.build.outputTimestamp>

    <!-- what the product stands on -->
    <quarkus.platform.version>3.40.2.1</quarkus.platform.version>
    <vertx.version>4.5.38</vertx.version>
    <netty.version>4.1.141.Final</netty.version>
    <jackson.version>2.21.9</jackson.version>
    <bouncycastle.version>1.87</bouncycastle.version>
    <ratis.version>3.3.1</ratis.version>
    <ratis-thirdparty.version>1.1.2</ratis-thirdparty.version>
    <josdk.version>5.3.2</josdk.version>
    <jctools.version>4.0.6</jctools.version>
    <stork.version>2.7.9</stork.version>
    <spring-boot.version>4.0.0</spring-boot.version>
    <spring-cloud.version>5.0.0</spring-cloud.version>
    <reactor.version>3.8.0</reactor.version>
    <dnsjava.version>3.7.1</dnsjava.version>
    <picocli.version>4.7.7</picocli.version>
    <jspecify.version>1.0.0</jspecify.version>
    <lit-html.version>3.3.1</lit-html.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>

    <!-- what the tests stand on -->
    <jqwik.version>1.9.3</jqwik.version>
    <spring.version>7.0.1</spring.version>
    <jazzer.version>0.30.0</jazzer.version>
    <assertj.version>3.27.7</assertj.version>
    <awaitility.version>4.3.0</awaitility.version>
    <archunit.version>1.4.2</archunit.version>
    <testcontainers.version>2.0.5</testcontainers.version>

    <!-- what the build stands on -->
    <errorprone.version>2.50.0</errorprone.version>
    <nullaway.version>0.14.3</nullaway.version>
    <spotless.version>3.11.0</spotless.version>
    <palantir-java-format.version>2.103.0</palantir-java-format.version>
    <compiler-plugin.version>3.14.1</compiler-plugin.version>
    <surefire.version>3.5.4</surefire.version>
    <enforcer.version>3.6.2</enforcer.version>
    <clean-plugin.version>3.4.1</clean-plugin.version>
    <dependency-plugin.version>3.9.0</dependency-plugin.version>
    <jar-plugin.version>3.4.2</jar-plugin.version>
    <resources-plugin.version>3.3.1</resources-plugin.version>
    <exec-plugin.version>3.5.0</exec-plugin.version>
    <japicmp.version>0.23.1</japicmp.version>
    <flatten-plugin.version>1.7.3</flatten-plugin.version>
    <cyclonedx-plugin.version>2.9.1</cyclonedx-plugin.version>

    <!-- ./gm builds without it: another JDK may warn of more than the one that was developed with -->
    <compiler.failOnWarning>true</compiler.failOnWarning>
    <!-- more than half of the time that the compiler takes: ./gm builds without them -->
    <compiler.checks>-Xplugin:ErrorProne -XepDisableWarningsInGeneratedCode -XepExcludedPaths:.*/target/generated-sources/.* -XepOpt:NullAway:AnnotatedPackages=io.groupmembership -XepOpt:NullAway:HandleTestAssertionLibraries=true -Xep:NullAway:ERROR -Xep:MissingSummary:OFF -Xep:EnumOrdinal:OFF -Xep:StringConcatToTextBlock:OFF</compiler.checks>

    <!-- The tags of the classes named *Test and *IT that run. These are for gm test; the profiles select the other tiers. -->
    <groups>!(slow | long)</groups>
    <it.groups>essential</it.groups>
    <!-- true: neither images nor the archive -->
    <image.skip>true</image.skip>

    <!-- tests that start processes: only in tests/ and deploy/ -->
    <argLine></argLine>
    <skipITs>false</skipITs>
    <!-- gm test sets these from the machine -->
    <test.cores>2</test.cores>
    <test.twice-the-cores>4</test.twice-the-cores>
    <!-- how many classes named *IT run at a time: their processes have real timers, so each class gets two cores -->
    <test.half-the-cores>1</test.half-the-cores>
    <!-- how many processes run a module's tests: more if they wait more than they compute -->
    <test.forks>1</test.forks>
    <!-- the tests use Maven's temporary directory, so that gm test can give them one that it deletes -->
    <test.jvm.arguments>"-Djava.io.tmpdir=${java.io.tmpdir}" -XX:+EnableDynamicAgentLoading --sun-misc-unsafe-memory-access=allow --enable-native-access=ALL-UNNAMED -Xshare:auto ${test.jvm.speed}</test.jvm.arguments>
    <!-- The second compiler takes a third of the processor time, and the tests end before it pays off. Without the limits for
         classes and compiled code, each would cause full collections, which stop a test's nodes for seconds on a busy machine. -->
    <test.jvm.speed>-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:NewSize=256m -XX:MetaspaceSize=512m -XX:ReservedCodeCacheSize=240m -XX:SweeperThreshold=100 -XX:+IgnoreUnrecognizedVMOptions -XX:+UseTransparentHugePages</test.jvm.speed>
  </properties>

  <dependencyManagement>
    <dependencies>
      <!-- nothing uses Brotli, and Maven would choose its native library by the machine that builds -->
      <dependency>
        <groupId>com.aayushatharva.brotli4j</groupId><artifactId>brotli4j</artifactId><version>1.24.0</version>
        <exclusions>
          <exclusion><groupId>*</groupId><artifactId>native-linux-x86_64</artifactId></exclusion>
          <exclusion><groupId>*</groupId><artifactId>native-linux-aarch64</artifactId></exclusion>
        </exclusions>
      </dependency>
      <!-- a later patch than the platform's. The BOM of Vert.x would also downgrade Guava, SLF4J and SnakeYAML -->
      <dependency><groupId>io.vertx</groupId><artifactId>vertx-auth-common</artifactId><version>${vertx.version}</version></dependency>
      <dependency><groupId>io.vertx</groupId><artifactId>vertx-bridge-common</artifactId><version>${vertx.version}</version></dependency>
      <dependency><groupId>io.vertx</groupId><artifactId>vertx-codegen</artifactId><version>${vertx.version}</version></dependency>
      <dependency><groupId>io.vertx</groupId><artifactId>vertx-core</artifactId><version>${vertx.version}</version></dependency>
      <dependency><groupId>io.vertx</groupId><artifactId>vertx-grpc</artifactId><version>${vertx.version}</version></dependency>
      <dependency><groupId>io.vertx</groupId><artifactId>vertx-grpc-client</artifactId><version>${vertx.version}</version></dependency>
      <dependency><groupId>io.vertx</groupId><artifactId>vertx-grpc-common</artifactId><version>${vertx.version}</version></dependency>
      <dependency><groupId>io.vertx</groupId><artifactId>vertx-grpc-server</artifactId><version>${vertx.version}</version></dependency>
      <dependency><groupId>io.vertx</groupId><artifactId>vertx-uri-template</artifactId><version>${vertx.version}</version></dependency>
      <dependency><groupId>io.vertx</groupId><artifactId>vertx-web</artifactId><version>${vertx.version}</version></dependency>
      <dependency><groupId>io.vertx</groupId><artifactId>vertx-web-client</artifactId><version>${vertx.version}</version></dependency>
      <dependency><groupId>io.vertx</groupId><artifactId>vertx-web-common</artifactId><version>${vertx.version}</version></dependency>
      <!-- these have security fixes that the platform's versions lack; the first import wins -->
      <dependency><groupId>io.netty</groupId><artifactId>netty-bom</artifactId><version>${netty.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>com.fasterxml.jackson</groupId><artifactId>jackson-bom</artifactId><version>${jackson.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>org.bouncycastle</groupId><artifactId>bc-jdk18on-bom</artifactId><version>${bouncycastle.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>io.quarkus.platform</groupId><artifactId>quarkus-bom</artifactId><version>${quarkus.platform.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>io.groupmembership</groupId><artifactId>groupmembership-certificates</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.groupmembership</groupId><artifactId>groupmembership-protocol</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.groupmembership</groupId><artifactId>groupmembership-client</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.groupmembership</groupId><artifactId>groupmembership-client-stork</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.groupmembership</groupId><artifactId>groupmembership-client-spring</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.groupmembership</groupId><artifactId>groupmembership-membership</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.groupmembership</groupId><artifactId>groupmembership-node</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.groupmembership</groupId><artifactId>groupmembership-agent-rules</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.groupmembership</groupId><artifactId>groupmembership-sidecar</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.groupmembership</groupId><artifactId>groupmembership-cli</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.groupmembership</groupId><artifactId>groupmembership-crds</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.groupmembership</groupId><artifactId>groupmembership-testing</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.groupmembership</groupId><artifactId>groupmembership-e2e-client</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.javaoperatorsdk</groupId><artifactId>operator-framework-core</artifactId><version>${josdk.version}</version></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-server</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-client</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-grpc</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-metrics-api</artifactId><version>${ratis.version}</version></dependency>
      <!-- newer than Ratis's own: it bundles the Netty of the Raft ports -->
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-thirdparty-misc</artifactId><version>${ratis-thirdparty.version}</version></dependency>
      <dependency><groupId>org.jctools</groupId><artifactId>jctools-core</artifactId><version>${jctools.version}</version></dependency>
      <dependency><groupId>io.smallrye.stork</groupId><artifactId>stork-api</artifactId><version>${stork.version}</version></dependency>
      <dependency><groupId>io.smallrye.stork</groupId><artifactId>stork-core</artifactId><version>${stork.version}</version></dependency>
      <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-autoconfigure</artifactId><version>${spring-boot.version}</version></dependency>
      <dependency><groupId>org.springframework.cloud</groupId><artifactId>spring-cloud-commons</artifactId><version>${spring-cloud.version}</version></dependency>
      <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-health</artifactId><version>${spring-boot.version}</version></dependency>
      <dependency><groupId>io.projectreactor</groupId><artifactId>reactor-core</artifactId><version>${reactor.version}</version></dependency>
      <dependency><groupId>dnsjava</groupId><artifactId>dnsjava</artifactId><version>${dnsjava.version}</version></dependency>
      <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><version>${picocli.version}</version></dependency>
      <dependency><groupId>org.mvnpm</groupId><artifactId>lit-html</artifactId><version>${lit-html.version}</version></dependency>
      <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><version>${jspecify.version}</version></dependency>
      <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId><version>${hdrhistogram.version}</version></dependency>
      <dependency><groupId>org.testcontainers</groupId><artifactId>testcontainers-k3s</artifactId><version>${testcontainers.version}</version></dependency>
      <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><version>${assertj.version}</version></dependency>
      <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><version>${awaitility.version}</version></dependency>
      <dependency><groupId>net.jqwik</groupId><artifactId>jqwik</artifactId><version>${jqwik.version}</version></dependency>
      <dependency><groupId>com.code-intelligence</groupId><artifactId>jazzer-junit</artifactId><version>${jazzer.version}</version></dependency>
      <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><version>${archunit.version}</version></dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId><version>${jar-plugin.version}</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-resources-plugin</artifactId><version>${resources-plugin.version}</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId><version>${dependency-plugin.version}</version></plugin>
        <plugin>
          <groupId>org.cyclonedx</groupId><artifactId>cyclonedx-maven-plugin</artifactId><version>${cyclonedx-plugin.version}</version>
          <configuration>
            <outputFormat>json</outputFormat>
            <outputName>sbom.cdx</outputName>
            <!-- nothing of this build is deployed to a repository, and all of it is shipped -->
            <skipNotDeployed>false</skipNotDeployed>
            <excludeArtifactId>groupmembership-testing,groupmembership-e2e,groupmembership-e2e-client,groupmembership-e2e-kubernetes</excludeArtifactId>
            <includeBomSerialNumber>false</includeBomSerialNumber>
          </configuration>
        </plugin>
        <plugin>
          <groupId>io.quarkus.platform</groupId><artifactId>quarkus-maven-plugin</artifactId><version>${quarkus.platform.version}</version><extensions>true</extensions>
          <executions><execution><goals><goal>build</goal><goal>generate-code</goal><goal>generate-code-tests</goal></goals></execution></executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId><artifactId>maven-failsafe-plugin</artifactId><version>${surefire.version}</version>
          <configuration>
            <argLine>@{argLine} ${test.jvm.arguments}</argLine>
            <trimStackTrace>false</trimStackTrace>
            <groups>${it.groups}</groups>
            <systemPropertyVariables>
              <test.isolation-file>${maven.multiModuleProjectDirectory}/target/test-isolation</test.isolation-file>
              <test.parallel-classes>${test.half-the-cores}</test.parallel-classes>
            </systemPropertyVariables>
            <environmentVariables>
              <!-- tests may call gm, which must then use the output of this build -->
              <GM_NO_BUILD>1</GM_NO_BUILD>
              <GM_MAVEN>${maven.home}/bin/mvn</GM_MAVEN>
            </environmentVariables>
          </configuration>
          <executions><execution><goals><goal>integration-test</goal><goal>verify</goal></goals></execution></executions>
        </plugin>
        <!-- fails if a library has lost something that applications could use in a release; see libs/released/make -->
        <plugin>
          <groupId>com.github.siom79.japicmp</groupId><artifactId>japicmp-maven-plugin</artifactId><version>${japicmp.version}</version>
          <configuration>
            <oldVersion><file><path>${maven.multiModuleProjectDirectory}/libs/released/${project.artifactId}.jar</path></file></oldVersion>
            <newVersion><file><path>${project.build.directory}/${project.build.finalName}.jar</path></file></newVersion>
            <parameter>
              <onlyModified>true</onlyModified>
              <!-- what the manual shows, and the types in its signatures -->
              <includes>
                <include>io.groupmembership.client</include>
                <include>io.groupmembership.protocol.client</include>
                <include>io.groupmembership.protocol.ShardHash</include>
                <include>io.groupmembership.protocol.api.Member</include>
                <include>io.groupmembership.protocol.api.MemberState</include>
                <include>io.groupmembership.protocol.api.ShardFailure</include>
                <include>io.groupmembership.protocol.api.ShardTable</include>
                <include>io.groupmembership.protocol.api.View</include>
              </includes>
              <excludes><exclude>io.groupmembership.client.http</exclude></excludes>
              <breakBuildOnBinaryIncompatibleModifications>true</breakBuildOnBinaryIncompatibleModifications>
              <breakBuildOnSourceIncompatibleModifications>true</breakBuildOnSourceIncompatibleModifications>
              <!-- reported by mistake for new classes that implement an interface of Spring -->
              <overrideCompatibilityChangeParameters>
                <overrideCompatibilityChangeParameter>
                  <compatibilityChange>METHOD_ABSTRACT_ADDED_IN_IMPLEMENTED_INTERFACE</compatibilityChange>
                  <binaryCompatible>true</binaryCompatible><sourceCompatible>true</sourceCompatible><semanticVersionLevel>MINOR</semanticVersionLevel>
                </overrideCompatibilityChangeParameter>
              </overrideCompatibilityChangeParameters>
              <skipHtmlReport>true</skipHtmlReport>
              <skipXmlReport>true</skipXmlReport>
              <skipMarkdownReport>true</skipMarkdownReport>
            </parameter>
          </configuration>
          <executions><execution><phase>verify</phase><goals><goal>cmp</goal></goals></execution></executions>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-enforcer-plugin</artifactId><version>${enforcer.version}</version>
        <executions>
          <execution>
            <id>toolchain</id>
            <goals><goal>enforce</goal></goals>
            <configuration>
              <rules>
                <requireJavaVersion><version>[25,)</version><message>Run Maven on JDK 25 or newer, or use ./gm, which finds one.</message></requireJavaVersion>
                <requireMavenVersion><version>[3.8.6,)</version></requireMavenVersion>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- target/lib is shipped whole, so it must not keep the jars of earlier versions -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-clean-plugin</artifactId><version>${clean-plugin.version}</version>
        <executions>
          <execution>
            <id>stale-libraries</id>
            <phase>prepare-package</phase>
            <goals><goal>clean</goal></goals>
            <configuration>
              <excludeDefaultDirectories>true</excludeDefaultDirectories>
              <filesets><fileset><directory>${project.build.directory}/lib</directory></fileset></filesets>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- a POM in a repository must have the version itself, not the property -->
      <plugin>
        <groupId>org.codehaus.mojo</groupId><artifactId>flatten-maven-plugin</artifactId><version>${flatten-plugin.version}</version>
        <configuration>
          <flattenMode>resolveCiFriendliesOnly</flattenMode>
          <updatePomFile>true</updatePomFile>
          <outputDirectory>${project.build.directory}</outputDirectory>
        </configuration>
        <executions><execution><phase>verify</phase><goals><goal>flatten</goal></goals></execution></executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-compiler-plugin</artifactId><version>${compiler-plugin.version}</version>
        <configuration>
          <parameters>true</parameters>
          <failOnWarning>${compiler.failOnWarning}</failOnWarning>
          <compilerArgs>
            <arg>-XDcompilePolicy=simple</arg>
            <arg>--should-stop=ifError=FLOW</arg>
            <arg>-XDaddTypeAnnotationsToSymbol=true</arg>
            <arg>-Xlint:all,-processing,-serial,-classfile,-requires-automatic,-exports,-this-escape,-module</arg>
            <arg>${compiler.checks}</arg>
          </compilerArgs>
          <annotationProcessorPaths>
            <path><groupId>com.google.errorprone</groupId><artifactId>error_prone_core</artifactId><version>${errorprone.version}</version></path>
            <path><groupId>com.uber.nullaway</groupId><artifactId>nullaway</artifactId><version>${nullaway.version}</version></path>
          </annotationProcessorPaths>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-surefire-plugin</artifactId><version>${surefire.version}</version>
        <configuration>
          <argLine>@{argLine} ${test.jvm.arguments}</argLine>
          <trimStackTrace>false</trimStackTrace>
          <forkCount>${test.forks}</forkCount>
          <systemPropertyVariables>
            <!-- only gm soak fuzz changes classes as they are loaded -->
            <jazzer.hooks>false</jazzer.hooks>
            <jqwik.database>target/jqwik-database-${surefire.forkNumber}</jqwik.database>
          </systemPropertyVariables>
        </configuration>
      </plugin>
      <plugin>
        <groupId>com.diffplug.spotless</groupId><artifactId>spotless-maven-plugin</artifactId><version>${spotless.version}</version>
        <configuration>
          <java>
            <palantirJavaFormat><version>${palantir-java-format.version}</version></palantirJavaFormat>
            <removeUnusedImports/>
            <formatAnnotations/>
          </java>
        </configuration>
        <executions><execution><phase>verify</phase><goals><goal>check</goal></goals></execution></executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- The tiers of the tests; choose one. A *Test without a tag is fast, and an *IT without a tag is slow. -->
    <profile>
      <id>fast</id>
      <properties><groups>!(essential | slow | long)</groups><skipITs>true</skipITs></properties>
    </profile>
    <profile>
      <id>lint</id>
      <properties><it.groups>lint</it.groups><quarkus.build.skip>true</quarkus.build.skip></properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId><artifactId>maven-surefire-plugin</artifactId>
            <configuration><skipTests>true</skipTests></configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <id>slow</id>
      <properties><groups>slow</groups><it.groups>!(essential | lint | long)</it.groups><image.skip>false</image.skip></properties>
    </profile>
    <profile>
      <id>long</id>
      <properties><groups>long</groups><it.groups>long</it.groups><image.skip>false</image.skip></properties>
    </profile>
    <profile>
      <id>all</id>
      <properties><groups/><it.groups/><image.skip>false</image.skip></properties>
    </profile>

    <!-- A class that is named runs, whatever its tier. -->
    <profile>
      <id>named-unit-tests</id>
      <activation><property><name>test</name></property></activation>
      <properties><groups/></properties>
    </profile>
    <profile>
      <id>named-integration-tests</id>
      <activation><property><name>it.test</name></property></activation>
      <properties><it.groups/></properties>
    </profile>

    <profile>
      <id>images</id>
      <properties><image.skip>false</image.skip></properties>
    </profile>
  </profiles>
</project>
