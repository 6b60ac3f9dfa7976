<?xml version="1.0" encoding="UTF-8"?>
<!--
SPDX-FileCopyrightText: The Roster authors
SPDX-License-Identifier: Apache-2.0
-->
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd"
         child.project.url.inherit.append.path="false">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.roster</groupId>
  <artifactId>roster-parent</artifactId>
  <!-- The version is set in .mvn/maven.config, which also reaches the modules that have no parent. -->
  <version>${revision}</version>
  <packaging>pom</packaging>
  <name>Roster</name>
  <description>Service discovery and configuration management over gRPC, compatible with Nacos clients.</description>

  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
    </license>
  </licenses>
  <url>${repository.url}</url>
  <scm child.scm.url.inherit.append.path="false" child.scm.connection.inherit.append.path="false">
    <url>${repository.url}</url>
    <connection>scm:git:${repository.url}</connection>
  </scm>
  <developers>
    <developer>
      <name>The Roster authors</name>
      <url>${repository.url}</url>
    </developer>
  </developers>

  <modules>
    <module>proto</module>
    <module>proto/server</module>
    <module>server/registry</module>
    <module>server/load-generator</module>
    <module>server</module>
    <module>client-sdk</module>
    <module>client-sdk/bom</module>
    <module>integration-tests/src/test/nacos-client/1.4.8</module>
    <module>integration-tests/src/test/nacos-client/2.1.2</module>
    <module>integration-tests/src/test/nacos-client/2.5.1</module>
    <module>integration-tests/src/test/nacos-client/3.0.3</module>
    <module>integration-tests/src/test/nacos-client/3.2.1</module>
    <module>integration-tests</module>
  </modules>

  <properties>
    <!-- Where the sources are. The release workflow sets it for the poms in target/release/maven. -->
    <repository.url></repository.url>
    <maven.compiler.release>17</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.reporting.outputEncoding>UTF-8</project.reporting.outputEncoding>
    <!-- Fixed, so that the same sources give the same jars, byte for byte. -->
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>

    <!-- What Roster runs on. -->
    <grpc.version>1.86.0</grpc.version>
    <!-- The newest code generator that is published for Linux; the code it generates runs on newer versions of gRPC. -->
    <grpc-generator.version>1.83.1</grpc-generator.version>
    <protobuf.version>4.37.1</protobuf.version>
    <!-- The oldest one that applications may have. roster-proto is generated and compiled with it. -->
    <protobuf.oldest.version>3.25.5</protobuf.oldest.version>
    <ratis.version>3.3.0</ratis.version>
    <picocli.version>4.7.7</picocli.version>
    <java-diff-utils.version>4.18</java-diff-utils.version>
    <slf4j.version>2.0.20</slf4j.version>
    <logback.version>1.6.10</logback.version>
    <jackson.version>2.23.1</jackson.version>
    <snakeyaml-engine.version>3.2</snakeyaml-engine.version>
    <commons-compress.version>1.28.0</commons-compress.version>
    <commons-io.version>2.22.0</commons-io.version>
    <commons-lang3.version>3.22.0</commons-lang3.version>
    <commons-codec.version>1.23.0</commons-codec.version>
    <bcrypt.version>0.10.2</bcrypt.version>
    <dnsjava.version>3.7.1</dnsjava.version>
    <nimbus-jose-jwt.version>10.11.2</nimbus-jose-jwt.version>
    <oauth2-oidc-sdk.version>11.39.1</oauth2-oidc-sdk.version>
    <prometheus.version>1.10.0</prometheus.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
    <guava.version>33.8.0-jre</guava.version>
    <gson.version>2.15.0</gson.version>
    <errorprone-annotations.version>2.54.0</errorprone-annotations.version>
    <jspecify.version>1.0.1</jspecify.version>

    <!-- What Roster is tested with. -->
    <!-- roster-junit must work with JUnit 5, which Spring Boot 3 manages. -->
    <junit.version>5.14.4</junit.version>
    <assertj.version>3.27.7</assertj.version>
    <awaitility.version>4.4.1</awaitility.version>
    <archunit.version>1.5.1</archunit.version>
    <bouncycastle.version>1.87</bouncycastle.version>
    <jazzer.version>0.30.0</jazzer.version>
    <japicmp.version>0.27.0</japicmp.version>
    <jacoco.version>0.8.16</jacoco.version>
    <jmh.version>1.37</jmh.version>
    <xchart.version>4.0.4</xchart.version>

    <!-- What Roster is checked with. -->
    <!-- Error Prone 2.43 and newer need JDK 21 to run; the build must run on 17. -->
    <errorprone.version>2.42.0</errorprone.version>
    <nullaway.version>0.14.3</nullaway.version>
    <palantir-java-format.version>2.103.0</palantir-java-format.version>

    <!-- All lints but two:
         processing  complains that no processor claims @Test, @Command and the like;
         classfile   complains about annotations inside other people's jars. -->
    <lint>all,-processing,-classfile</lint>
    <test.heap>1g</test.heap>
    <!-- Tests are short programs: the second compiler of the JVM would cost more than it saves.
         The serial collector would stop the servers in this JVM for longer than Raft's election timeout. -->
    <test.jvm>-XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=128m -XX:+UseG1GC ${test.processors}</test.jvm>
    <!-- Servers in this JVM get four event loops on every machine. The JVM's own threads must fit two cores. -->
    <test.processors>-XX:ActiveProcessorCount=8 -XX:ParallelGCThreads=2 -XX:CICompilerCount=2</test.processors>
    <!-- An assertion in Ratis fails if a leader steps down while it applies a command. Servers run without assertions. -->
    <test.assertions>-ea -da:org.apache.ratis.server.impl.RetryCacheImpl</test.assertions>
    <!-- Tests choose their own collectors and heaps, so they do not inherit these variables. -->
    <test.unset>JAVA_TOOL_OPTIONS,JDK_JAVA_OPTIONS,_JAVA_OPTIONS</test.unset>
    <!-- Tests provoke errors, which servers log. That output goes to target/*-reports. -->
    <maven.test.redirectTestOutputToFile>true</maven.test.redirectTestOutputToFile>
    <!-- Flags that only newer JDKs know; see the profiles. -->
    <test.jvm.flags></test.jvm.flags>
    <!-- The agent that measures coverage; see the profile coverage. -->
    <test.agent></test.agent>
    <!-- A JUnit tag expression that selects the tests. Quick tests have no tag. -->
    <test.tags>none()</test.tags>
    <surefire.tags>${test.tags}</surefire.tags>
    <failsafe.tags>${test.tags}</failsafe.tags>
    <!-- The first seed of tests with random values, and how many times as many values they try. -->
    <roster.seed>1</roster.seed>
    <roster.tries>1</roster.tries>
    <cyclonedx.skip>true</cyclonedx.skip>
    <sbom.tools>${maven.multiModuleProjectDirectory}/server/release/sbom</sbom.tools>
    <spotless.check.skip>true</spotless.check.skip>
    <!-- Whether to leave out the benchmark harness, target/roster-bench.jar; see the profile bench. -->
    <bench.skip>true</bench.skip>
    <!-- Whether to leave out the CDS archives, which halve the time of each start; see the profile cds. -->
    <cds.skip>true</cds.skip>
    <!-- Whether to leave out the jars of the server and the SDK that contain their libraries; see the profile prebuilt. -->
    <bundle.skip>false</bundle.skip>
    <!-- If given, the soak tests run for this long. -->
    <roster.soak.minutes></roster.soak.minutes>
    <!-- Whether each test of Nacos clients uses all their versions, or only some. -->
    <roster.all.clients>false</roster.all.clients>
    <!-- When the sources and the javadoc of libraries are packed. Tests do not need them. -->
    <docs.phase>install</docs.phase>
    <!-- Libraries for other projects set this to false. -->
    <docs.skip>true</docs.skip>
    <skipTests>false</skipTests>
    <skipITs>${skipTests}</skipITs>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.roster</groupId>
        <artifactId>roster-proto</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.roster</groupId>
        <artifactId>roster-proto-server</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.roster</groupId>
        <artifactId>roster-registry</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.roster</groupId>
        <artifactId>roster-load-generator</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.roster</groupId>
        <artifactId>roster-server</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.roster</groupId>
        <artifactId>roster-client</artifactId>
        <version>${project.version}</version>
      </dependency>

      <!-- Before grpc-bom: gRPC itself still asks for protobuf 3.25. -->
      <dependency>
        <groupId>com.google.protobuf</groupId>
        <artifactId>protobuf-bom</artifactId>
        <version>${protobuf.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.grpc</groupId>
        <artifactId>grpc-bom</artifactId>
        <version>${grpc.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>com.fasterxml.jackson</groupId>
        <artifactId>jackson-bom</artifactId>
        <version>${jackson.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>

      <dependency>
        <groupId>org.apache.ratis</groupId>
        <artifactId>ratis-server</artifactId>
        <version>${ratis.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.ratis</groupId>
        <artifactId>ratis-metrics-default</artifactId>
        <version>${ratis.version}</version>
      </dependency>
      <dependency>
        <groupId>io.prometheus</groupId>
        <artifactId>prometheus-metrics-model</artifactId>
        <version>${prometheus.version}</version>
      </dependency>
      <dependency>
        <groupId>io.prometheus</groupId>
        <artifactId>prometheus-metrics-exposition-textformats</artifactId>
        <version>${prometheus.version}</version>
      </dependency>
      <dependency>
        <groupId>io.prometheus</groupId>
        <artifactId>prometheus-metrics-instrumentation-jvm</artifactId>
        <version>${prometheus.version}</version>
      </dependency>
      <dependency>
        <groupId>org.mvnpm</groupId>
        <artifactId>htm</artifactId>
        <version>3.1.1</version>
      </dependency>
      <dependency>
        <groupId>org.webjars.npm</groupId>
        <artifactId>d3-hierarchy</artifactId>
        <version>3.1.2</version>
      </dependency>
      <dependency>
        <groupId>org.webjars.npm</groupId>
        <artifactId>uplot</artifactId>
        <version>1.6.30</version>
      </dependency>
      <dependency>
        <groupId>org.webjars.npm</groupId>
        <artifactId>codemirror</artifactId>
        <version>5.65.21</version>
      </dependency>
      <dependency>
        <groupId>org.webjars.npm</groupId>
        <artifactId>diff</artifactId>
        <version>5.1.0</version>
      </dependency>
      <dependency>
        <groupId>io.github.java-diff-utils</groupId>
        <artifactId>java-diff-utils</artifactId>
        <version>${java-diff-utils.version}</version>
      </dependency>
      <dependency>
        <groupId>info.picocli</groupId>
        <artifactId>picocli</artifactId>
        <version>${picocli.version}</version>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-api</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>jul-to-slf4j</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
      <dependency>
        <groupId>ch.qos.logback</groupId>
        <artifactId>logback-classic</artifactId>
        <version>${logback.version}</version>
      </dependency>
      <dependency>
        <groupId>at.favre.lib</groupId>
        <artifactId>bcrypt</artifactId>
        <version>${bcrypt.version}</version>
      </dependency>
      <dependency>
        <groupId>dnsjava</groupId>
        <artifactId>dnsjava</artifactId>
        <version>${dnsjava.version}</version>
      </dependency>
      <dependency>
        <groupId>com.nimbusds</groupId>
        <artifactId>nimbus-jose-jwt</artifactId>
        <version>${nimbus-jose-jwt.version}</version>
      </dependency>
      <dependency>
        <groupId>com.nimbusds</groupId>
        <artifactId>oauth2-oidc-sdk</artifactId>
        <version>${oauth2-oidc-sdk.version}</version>
      </dependency>
      <dependency>
        <groupId>org.hdrhistogram</groupId>
        <artifactId>HdrHistogram</artifactId>
        <version>${hdrhistogram.version}</version>
      </dependency>
      <dependency>
        <groupId>org.jspecify</groupId>
        <artifactId>jspecify</artifactId>
        <version>${jspecify.version}</version>
      </dependency>

      <dependency>
        <groupId>org.apache.commons</groupId>
        <artifactId>commons-compress</artifactId>
        <version>${commons-compress.version}</version>
      </dependency>
      <!-- Commons Compress asks for older releases of these. -->
      <dependency>
        <groupId>commons-io</groupId>
        <artifactId>commons-io</artifactId>
        <version>${commons-io.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.commons</groupId>
        <artifactId>commons-lang3</artifactId>
        <version>${commons-lang3.version}</version>
      </dependency>
      <dependency>
        <groupId>commons-codec</groupId>
        <artifactId>commons-codec</artifactId>
        <version>${commons-codec.version}</version>
      </dependency>
      <!-- gRPC and protobuf disagree among themselves on these. -->
      <dependency>
        <groupId>com.google.guava</groupId>
        <artifactId>guava</artifactId>
        <version>${guava.version}</version>
      </dependency>
      <dependency>
        <groupId>com.google.code.gson</groupId>
        <artifactId>gson</artifactId>
        <version>${gson.version}</version>
      </dependency>
      <dependency>
        <groupId>com.google.errorprone</groupId>
        <artifactId>error_prone_annotations</artifactId>
        <version>${errorprone-annotations.version}</version>
      </dependency>

      <dependency>
        <groupId>org.assertj</groupId>
        <artifactId>assertj-core</artifactId>
        <version>${assertj.version}</version>
      </dependency>
      <dependency>
        <groupId>org.awaitility</groupId>
        <artifactId>awaitility</artifactId>
        <version>${awaitility.version}</version>
      </dependency>
      <dependency>
        <groupId>com.tngtech.archunit</groupId>
        <artifactId>archunit</artifactId>
        <version>${archunit.version}</version>
      </dependency>
      <dependency>
        <groupId>com.code-intelligence</groupId>
        <artifactId>jazzer</artifactId>
        <version>${jazzer.version}</version>
      </dependency>
      <dependency>
        <groupId>org.bouncycastle</groupId>
        <artifactId>bcpkix-jdk18on</artifactId>
        <version>${bouncycastle.version}</version>
      </dependency>
      <dependency>
        <groupId>org.openjdk.jmh</groupId>
        <artifactId>jmh-core</artifactId>
        <version>${jmh.version}</version>
      </dependency>
      <dependency>
        <groupId>org.openjdk.jmh</groupId>
        <artifactId>jmh-generator-annprocess</artifactId>
        <version>${jmh.version}</version>
      </dependency>
      <dependency>
        <groupId>org.knowm.xchart</groupId>
        <artifactId>xchart</artifactId>
        <version>${xchart.version}</version>
      </dependency>
      <dependency>
        <groupId>org.snakeyaml</groupId>
        <artifactId>snakeyaml-engine</artifactId>
        <version>${snakeyaml-engine.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <artifactId>maven-clean-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-dependency-plugin</artifactId>
          <version>3.11.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-resources-plugin</artifactId>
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
            <!-- A failed build uploads nothing. For that, the modules without this parent need the same version. -->
            <deployAtEnd>true</deployAtEnd>
          </configuration>
        </plugin>
        <plugin>
          <artifactId>maven-site-plugin</artifactId>
          <version>3.22.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-wrapper-plugin</artifactId>
          <version>3.3.4</version>
        </plugin>
        <plugin>
          <artifactId>maven-antrun-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.5.1</version>
          <configuration>
            <archive>
              <manifest>
                <addDefaultImplementationEntries>true</addDefaultImplementationEntries>
              </manifest>
              <manifestFile>${project.build.directory}/commit.mf</manifestFile>
            </archive>
          </configuration>
        </plugin>
        <plugin>
          <artifactId>maven-shade-plugin</artifactId>
          <version>3.6.2</version>
        </plugin>
        <plugin>
          <groupId>io.github.ascopes</groupId>
          <artifactId>protobuf-maven-plugin</artifactId>
          <version>5.1.14</version>
          <configuration>
            <protoc>${protobuf.version}</protoc>
            <sourceDirectories>
              <sourceDirectory>${project.basedir}/src/main/proto</sourceDirectory>
            </sourceDirectories>
            <embedSourcesInClassOutputs>true</embedSourcesInClassOutputs>
            <plugins>
              <plugin kind="binary-maven">
                <groupId>io.grpc</groupId>
                <artifactId>protoc-gen-grpc-java</artifactId>
                <version>${grpc-generator.version}</version>
                <!-- Leaves out the one annotation that would need a library of its own. -->
                <options>@generated=omit</options>
              </plugin>
            </plugins>
          </configuration>
          <executions>
            <execution>
              <goals>
                <goal>generate</goal>
              </goals>
            </execution>
          </executions>
        </plugin>
        <!-- The registry and the server each compile the registry's fixtures with their tests. A test jar would not exist in a
             build with -Dmaven.test.skip, and Maven would still try to resolve it. -->
        <plugin>
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>build-helper-maven-plugin</artifactId>
          <version>3.9.1</version>
          <executions>
            <execution>
              <id>registry-fixtures</id>
              <goals>
                <goal>add-test-source</goal>
                <goal>add-test-resource</goal>
              </goals>
              <configuration>
                <sources>
                  <source>${maven.multiModuleProjectDirectory}/server/registry/src/fixtures/java</source>
                </sources>
                <resources>
                  <resource>
                    <directory>${maven.multiModuleProjectDirectory}/server/registry/src/fixtures/resources</directory>
                  </resource>
                </resources>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.cyclonedx</groupId>
          <artifactId>cyclonedx-maven-plugin</artifactId>
          <version>2.9.3</version>
          <!-- For the modules whose jars contain libraries. DescribeLibraries completes the result. -->
          <executions>
            <execution>
              <phase>prepare-package</phase>
              <goals>
                <goal>makeBom</goal>
              </goals>
              <configuration>
                <outputName>maven-sbom</outputName>
                <outputFormat>json</outputFormat>
                <schemaVersion>1.5</schemaVersion>
                <includeTestScope>false</includeTestScope>
                <skipAttach>true</skipAttach>
              </configuration>
            </execution>
          </executions>
        </plugin>

        <plugin>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>3.16.0</version>
          <configuration>
            <parameters>true</parameters>
            <showWarnings>true</showWarnings>
            <compilerArgs>
              <arg>-Xlint:${lint}</arg>
              <arg>-Werror</arg>
              <!-- Comments that are there must be well formed; not every member needs one. -->
              <arg>-Xdoclint:all/protected,-missing</arg>
              <!-- The JVM would otherwise create the code of each concatenation at its first use, which delays the first requests. -->
              <arg>-XDstringConcat=inline</arg>
            </compilerArgs>
            <proc>none</proc>
          </configuration>
        </plugin>

        <plugin>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>3.7.0</version>
          <configuration>
            <!-- JUnit runs the classes in parallel. With more forks, Surefire would give each only one class at a time. -->
            <forkCount>1</forkCount>
            <reuseForks>true</reuseForks>
            <trimStackTrace>true</trimStackTrace>
            <excludedEnvironmentVariables>${test.unset}</excludedEnvironmentVariables>
            <groups>${surefire.tags}</groups>
            <systemPropertyVariables>
              <roster.seed>${roster.seed}</roster.seed>
              <roster.tries>${roster.tries}</roster.tries>
            </systemPropertyVariables>
            <argLine>${test.jvm} -Xmx${test.heap} ${test.assertions} ${test.jvm.flags} @{test.agent}</argLine>
          </configuration>
        </plugin>
        <!-- One fork at a time: two cores, and tests that measure must not disturb each other. -->
        <plugin>
          <artifactId>maven-failsafe-plugin</artifactId>
          <version>3.7.0</version>
          <configuration>
            <forkCount>1</forkCount>
            <reuseForks>true</reuseForks>
            <trimStackTrace>true</trimStackTrace>
            <excludedEnvironmentVariables>${test.unset}</excludedEnvironmentVariables>
            <groups>${failsafe.tags}</groups>
            <argLine>${test.jvm} -Xmx${test.heap} ${test.assertions} ${test.jvm.flags} @{test.agent}</argLine>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>

    <plugins>
      <plugin>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>3.8.0</version>
        <executions>
          <execution>
            <id>rules</id>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <requireMavenVersion>
                  <version>[3.10,)</version>
                </requireMavenVersion>
                <requireJavaVersion>
                  <version>[17,)</version>
                </requireJavaVersion>
                <dependencyConvergence/>
                <banDuplicatePomDependencyVersions/>
              </rules>
            </configuration>
          </execution>
        </executions>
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

      <!-- Writes the commit into target, if the sources are a Git work tree of their own. Otherwise a digest of the server's
           sources tells two builds apart, so that a server notices an upgrade and saves a copy of its data. -->
      <plugin>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <id>read-commit</id>
            <phase>initialize</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target xmlns:unless="ant:unless">
                <exec executable="git" failifexecutionfails="false" outputproperty="git.output" errorproperty="git.error"
                      resultproperty="git.result">
                  <arg value="--git-dir=${maven.multiModuleProjectDirectory}/.git"/>
                  <arg value="--work-tree=${maven.multiModuleProjectDirectory}"/>
                  <arg line="describe --always --abbrev=12 --exclude=* --dirty"/>
                </exec>
                <condition property="roster.commit" value="${git.output}">
                  <equals arg1="${git.result}" arg2="0"/>
                </condition>
                <concat unless:set="roster.commit" destfile="${project.build.directory}/sources" binary="true">
                  <sort>
                    <fileset dir="${maven.multiModuleProjectDirectory}"
                             includes="pom.xml server/pom.xml server/src/main/** server/registry/pom.xml server/registry/src/main/**
                                       server/load-generator/pom.xml server/load-generator/src/main/**
                                       proto/src/** proto/server/src/** client-sdk/src/main/java/**/shared/**"/>
                  </sort>
                </concat>
                <checksum unless:set="roster.commit" file="${project.build.directory}/sources" property="sources.digest"
                          algorithm="SHA-256"/>
                <delete file="${project.build.directory}/sources" quiet="true"/>
                <loadresource unless:set="roster.commit" property="roster.commit">
                  <propertyresource name="sources.digest"/>
                  <filterchain>
                    <replaceregex pattern="(.{12}).*" replace="without-git.\1"/>
                  </filterchain>
                </loadresource>
                <echo file="${project.build.directory}/commit" message="${roster.commit}"/>
                <!-- The name that Java derives from the name of the file, so that modules which require it keep working. -->
                <loadresource property="module.name">
                  <string value="${project.artifactId}"/>
                  <filterchain>
                    <replacestring from="-" to="."/>
                  </filterchain>
                </loadresource>
                <echo file="${project.build.directory}/commit.mf"
                      message="Roster-Commit: ${roster.commit}&#10;Automatic-Module-Name: ${module.name}&#10;"/>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <plugin>
        <artifactId>maven-source-plugin</artifactId>
        <version>3.5.0</version>
        <executions>
          <execution>
            <id>sources</id>
            <phase>${docs.phase}</phase>
            <goals>
              <goal>jar-no-fork</goal>
            </goals>
            <configuration>
              <skipSource>${docs.skip}</skipSource>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-javadoc-plugin</artifactId>
        <version>3.12.0</version>
        <executions>
          <execution>
            <id>javadoc</id>
            <phase>${docs.phase}</phase>
            <goals>
              <goal>jar</goal>
            </goals>
            <configuration>
              <skip>${docs.skip}</skip>
              <!-- The compiler has checked the comments. -->
              <doclint>none</doclint>
              <quiet>true</quiet>
              <detectOfflineLinks>false</detectOfflineLinks>
              <excludePackageNames>*.internal.*</excludePackageNames>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- The default execution would run before the two above. -->
      <plugin>
        <artifactId>maven-install-plugin</artifactId>
        <executions>
          <execution>
            <id>default-install</id>
            <phase>none</phase>
          </execution>
          <execution>
            <id>install-with-docs</id>
            <phase>install</phase>
            <goals>
              <goal>install</goal>
            </goals>
          </execution>
        </executions>
      </plugin>

      <!-- Checks the format with -Pchecks; `mvn spotless:apply` corrects it. -->
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <version>3.12.0</version>
        <configuration>
          <lineEndings>UNIX</lineEndings>
          <java>
            <palantirJavaFormat>
              <version>${palantir-java-format.version}</version>
            </palantirJavaFormat>
            <removeUnusedImports/>
            <trimTrailingWhitespace/>
            <endWithNewline/>
            <licenseHeader>
              <content>// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
</content>
            </licenseHeader>
          </java>
        </configuration>
        <executions>
          <execution>
            <id>format</id>
            <phase>process-sources</phase>
            <goals>
              <goal>check</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- Builds everything that the suites test: all libraries, sample programs, the packages, the benchmark harness. -->
      <id>full</id>
      <modules>
        <module>client-sdk/shaded</module>
        <module>client-sdk/spring-boot-starter</module>
        <module>client-sdk/junit</module>
        <module>server/release</module>
        <module>server/docs/tutorial</module>
        <module>integration-tests/src/test/starter-program/3.2</module>
        <module>integration-tests/src/test/starter-program/3</module>
        <module>integration-tests/src/test/starter-program/4</module>
        <module>integration-tests/src/test/sdk-program/oldest-grpc</module>
        <module>integration-tests/src/test/sdk-program/boot-3.5</module>
        <module>integration-tests/src/test/sdk-program/boot-4.0</module>
        <module>integration-tests/src/test/sdk-program/boot-4.1</module>
        <module>integration-tests/src/test/sdk-program/boot-4.2</module>
        <module>integration-tests/src/test/sdk-program/shaded</module>
      </modules>
      <properties>
        <docs.phase>package</docs.phase>
        <cyclonedx.skip>false</cyclonedx.skip>
        <bench.skip>false</bench.skip>
        <cds.skip>false</cds.skip>
      </properties>
    </profile>
    <profile>
      <!-- The starter and the JUnit extension, with the applications that test them. -->
      <id>starter</id>
      <modules>
        <module>client-sdk/shaded</module>
        <module>client-sdk/spring-boot-starter</module>
        <module>client-sdk/junit</module>
        <module>integration-tests/src/test/starter-program/3.2</module>
        <module>integration-tests/src/test/starter-program/3</module>
        <module>integration-tests/src/test/starter-program/4</module>
      </modules>
    </profile>

    <profile>
      <!-- CDS archives beside the server's jar, for tests that start many processes. -->
      <id>cds</id>
      <properties>
        <cds.skip>false</cds.skip>
      </properties>
    </profile>

    <profile>
      <!-- Tests what an earlier call of Maven has built, without building it again. -->
      <id>prebuilt</id>
      <properties>
        <enforcer.skip>true</enforcer.skip>
        <maven.antrun.skip>true</maven.antrun.skip>
        <protobuf.skip>true</protobuf.skip>
        <maven.resources.skip>true</maven.resources.skip>
        <maven.main.skip>true</maven.main.skip>
        <bundle.skip>true</bundle.skip>
      </properties>
    </profile>

    <profile>
      <!-- Appends what the tests cover to target/coverage/all.exec. The goal jacoco:report reads coverage.name.exec. -->
      <id>coverage</id>
      <properties>
        <coverage.directory>${maven.multiModuleProjectDirectory}/target/coverage</coverage.directory>
        <coverage.name>all</coverage.name>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.jacoco</groupId>
            <artifactId>jacoco-maven-plugin</artifactId>
            <version>${jacoco.version}</version>
            <configuration>
              <propertyName>test.agent</propertyName>
              <destFile>${coverage.directory}/all.exec</destFile>
              <dataFile>${coverage.directory}/${coverage.name}.exec</dataFile>
              <outputDirectory>${coverage.directory}/${coverage.name}/${project.artifactId}</outputDirectory>
              <!-- Only these packages, because instrumented classes slow the start of each server. -->
              <includes>
                <include>io/roster/server/core/**</include>
                <include>io/roster/server/cluster/**</include>
                <include>io/roster/server/storage/raft/**</include>
                <include>io/roster/server/migration/journal/**</include>
                <include>io/roster/server/security/**</include>
              </includes>
            </configuration>
            <executions>
              <execution>
                <goals>
                  <goal>prepare-agent</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- The format, Error Prone and NullAway. -->
      <id>checks</id>
      <properties>
        <spotless.check.skip>false</spotless.check.skip>
        <!-- A regular expression for the file names of the tests that Error Prone checks. -->
        <checked.tests>.*</checked.tests>
      </properties>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <artifactId>maven-compiler-plugin</artifactId>
              <configuration>
                <compilerArgs combine.children="append">
                  <arg>-XDcompilePolicy=simple</arg>
                  <arg>--should-stop=ifError=FLOW</arg>
                  <arg>-Xplugin:ErrorProne -XepDisableWarningsInGeneratedCode -XepExcludedPaths:.*/target/generated-sources/.*|.*/src/test/java/(?!.*/(${checked.tests})$).* -Xep:NullAway:ERROR -XepOpt:NullAway:AnnotatedPackages=io.roster -XepOpt:NullAway:HandleTestAssertionLibraries=true</arg>
                </compilerArgs>
                <proc>full</proc>
                <annotationProcessorPaths>
                  <path>
                    <groupId>com.google.errorprone</groupId>
                    <artifactId>error_prone_core</artifactId>
                    <version>${errorprone.version}</version>
                  </path>
                  <path>
                    <groupId>com.uber.nullaway</groupId>
                    <artifactId>nullaway</artifactId>
                    <version>${nullaway.version}</version>
                  </path>
                </annotationProcessorPaths>
              </configuration>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
    <profile>
      <!-- All packages, in target/release: mvn -Prelease package -->
      <id>release</id>
      <modules>
        <module>client-sdk/shaded</module>
        <module>client-sdk/spring-boot-starter</module>
        <module>client-sdk/junit</module>
        <module>server/release</module>
      </modules>
      <properties>
        <maven.test.skip>true</maven.test.skip>
        <docs.phase>package</docs.phase>
        <cyclonedx.skip>false</cyclonedx.skip>
      </properties>
    </profile>
    <profile>
      <!-- The benchmark harness: mvn package -Pbench -Dmaven.test.skip -->
      <id>bench</id>
      <properties>
        <bench.skip>false</bench.skip>
        <cds.skip>false</cds.skip>
      </properties>
    </profile>
    <profile>
      <!-- A test that is named with -Dtest runs whatever its tags. -->
      <id>named-test</id>
      <activation>
        <property>
          <name>test</name>
        </property>
      </activation>
      <properties>
        <surefire.tags>any() | none()</surefire.tags>
      </properties>
    </profile>
    <profile>
      <!-- So does one that is named with -Dit.test. -->
      <id>named-integration-test</id>
      <activation>
        <property>
          <name>it.test</name>
        </property>
      </activation>
      <properties>
        <failsafe.tags>any() | none()</failsafe.tags>
      </properties>
    </profile>
    <profile>
      <!-- this-escape came with JDK 21: a lint that JDK 17 cannot show must not fail the build on a newer one. -->
      <id>jdk-21</id>
      <activation>
        <jdk>[21,)</jdk>
      </activation>
      <properties>
        <lint>all,-processing,-classfile,-this-escape</lint>
      </properties>
    </profile>
    <profile>
      <!-- Netty loads native code and both Netty and protobuf use Unsafe; newer JDKs warn of each. -->
      <id>jdk-24</id>
      <activation>
        <jdk>[24,)</jdk>
      </activation>
      <properties>
        <test.jvm.flags>--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow</test.jvm.flags>
      </properties>
    </profile>
  </profiles>
</project>
