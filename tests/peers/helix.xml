<?xml version="1.0" encoding="UTF-8"?>
<!-- The Helix of gm bench peers. It is not part of the build. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.groupmembership</groupId>
  <artifactId>groupmembership-peers-helix</artifactId>
  <version>1</version>
  <dependencies>
    <dependency><groupId>org.apache.helix</groupId><artifactId>helix-core</artifactId><version>1.4.3</version></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId><version>3.9.0</version></plugin>
    </plugins>
  </build>
</project>
