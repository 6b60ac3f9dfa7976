<?xml version="1.0" encoding="UTF-8"?>
<!--
SPDX-FileCopyrightText: The Roster authors
SPDX-License-Identifier: Apache-2.0

It has no parent: projects that import it would get the versions of all libraries of Roster.
-->
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.roster</groupId>
  <artifactId>roster-bom</artifactId>
  <version>${revision}</version>
  <packaging>pom</packaging>
  <name>Roster BOM</name>
  <description>The versions of Roster's libraries.</description>

  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
    </license>
  </licenses>
  <url>${repository.url}</url>
  <scm>
    <url>${repository.url}</url>
    <connection>scm:git:${repository.url}</connection>
  </scm>
  <developers>
    <developer>
      <name>The Roster authors</name>
      <url>${repository.url}</url>
    </developer>
  </developers>

  <properties>
    <!-- Where the sources are. The release workflow sets it for the poms in target/release/maven. -->
    <repository.url></repository.url>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.roster</groupId>
        <artifactId>roster-client</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.roster</groupId>
        <artifactId>roster-client-shaded</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.roster</groupId>
        <artifactId>roster-proto</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.roster</groupId>
        <artifactId>roster-spring-boot-starter</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.roster</groupId>
        <artifactId>roster-junit</artifactId>
        <version>${project.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-clean-plugin</artifactId>
        <version>3.5.0</version>
      </plugin>
      <plugin>
        <artifactId>maven-install-plugin</artifactId>
        <version>3.2.0</version>
      </plugin>
      <plugin>
        <artifactId>maven-deploy-plugin</artifactId>
        <version>3.2.0</version>
        <configuration>
          <deployAtEnd>true</deployAtEnd>
        </configuration>
      </plugin>
      <!-- Other projects get a pom that names the version itself, because they do not have the property. -->
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>flatten-maven-plugin</artifactId>
        <version>1.10.2</version>
        <executions>
          <execution>
            <phase>prepare-package</phase>
            <goals>
              <goal>flatten</goal>
            </goals>
            <configuration>
              <flattenMode>resolveCiFriendliesOnly</flattenMode>
              <updatePomFile>true</updatePomFile>
              <outputDirectory>${project.build.directory}</outputDirectory>
              <flattenedPomFilename>published.pom</flattenedPomFilename>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- `mvn spotless:apply` runs in each module. -->
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <version>3.12.0</version>
      </plugin>
    </plugins>
  </build>
</project>
