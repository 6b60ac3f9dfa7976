<?xml version="1.0" encoding="UTF-8"?>
<!--
SPDX-FileCopyrightText: The Roster authors
SPDX-License-Identifier: Apache-2.0
-->
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.roster</groupId>
    <artifactId>roster-parent</artifactId>
    <version>${revision}</version>
  </parent>

  <artifactId>roster-server</artifactId>
  <name>Roster Server</name>

  <dependencies>
    <dependency>
      <groupId>io.roster</groupId>
      <artifactId>roster-registry</artifactId>
    </dependency>
    <dependency>
      <groupId>io.roster</groupId>
      <artifactId>roster-load-generator</artifactId>
    </dependency>
    <dependency>
      <groupId>io.roster</groupId>
      <artifactId>roster-proto</artifactId>
    </dependency>
    <!-- Other registries' protocols, messages between servers, and saved data. -->
    <dependency>
      <groupId>io.roster</groupId>
      <artifactId>roster-proto-server</artifactId>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-netty-shaded</artifactId>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-services</artifactId>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-stub</artifactId>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-protobuf</artifactId>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-util</artifactId>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-core</artifactId>
    </dependency>
    <!-- These check configurations before they are published, and read the archives of Nacos. -->
    <dependency>
      <groupId>com.fasterxml.jackson.dataformat</groupId>
      <artifactId>jackson-dataformat-toml</artifactId>
    </dependency>
    <dependency>
      <groupId>org.snakeyaml</groupId>
      <artifactId>snakeyaml-engine</artifactId>
    </dependency>
    <dependency>
      <groupId>org.apache.commons</groupId>
      <artifactId>commons-compress</artifactId>
    </dependency>
    <!-- Tests compare the syntax check with the parser of the oldest supported Spring Boot, which is the strictest. -->
    <dependency>
      <groupId>org.yaml</groupId>
      <artifactId>snakeyaml</artifactId>
      <version>2.4</version>
      <scope>test</scope>
    </dependency>
    <!-- JSON for the calls of the gRPC API over HTTP; grpc-services needs it anyway. -->
    <dependency>
      <groupId>com.google.protobuf</groupId>
      <artifactId>protobuf-java-util</artifactId>
    </dependency>
    <!-- The web console: components and plots, served as they are. -->
    <dependency>
      <groupId>org.mvnpm</groupId>
      <artifactId>htm</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.webjars.npm</groupId>
      <artifactId>d3-hierarchy</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.webjars.npm</groupId>
      <artifactId>uplot</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.webjars.npm</groupId>
      <artifactId>codemirror</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.webjars.npm</groupId>
      <artifactId>diff</artifactId>
      <scope>runtime</scope>
    </dependency>
    <!-- Metrics. -->
    <dependency>
      <groupId>io.prometheus</groupId>
      <artifactId>prometheus-metrics-model</artifactId>
    </dependency>
    <dependency>
      <groupId>io.prometheus</groupId>
      <artifactId>prometheus-metrics-exposition-textformats</artifactId>
    </dependency>
    <dependency>
      <groupId>io.prometheus</groupId>
      <artifactId>prometheus-metrics-instrumentation-jvm</artifactId>
    </dependency>
    <!-- The durable log. -->
    <dependency>
      <groupId>org.apache.ratis</groupId>
      <artifactId>ratis-server</artifactId>
    </dependency>
    <dependency>
      <groupId>org.apache.ratis</groupId>
      <artifactId>ratis-metrics-default</artifactId>
      <scope>runtime</scope>
    </dependency>
    <!-- Reads and writes DNS records. Its classes are copied into this module, because the library would also take over all
         name resolution of the JVM (JDK 18 and newer) wherever its jar is on the class path. -->
    <dependency>
      <groupId>dnsjava</groupId>
      <artifactId>dnsjava</artifactId>
      <scope>provided</scope>
    </dependency>
    <!-- Passwords and tokens: not to be written by hand. -->
    <dependency>
      <groupId>at.favre.lib</groupId>
      <artifactId>bcrypt</artifactId>
    </dependency>
    <dependency>
      <groupId>com.nimbusds</groupId>
      <artifactId>nimbus-jose-jwt</artifactId>
    </dependency>
    <dependency>
      <groupId>com.nimbusds</groupId>
      <artifactId>oauth2-oidc-sdk</artifactId>
    </dependency>
    <dependency>
      <groupId>io.github.java-diff-utils</groupId>
      <artifactId>java-diff-utils</artifactId>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <!-- gRPC logs with java.util.logging, which writes to the terminal on the thread that logs. -->
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>jul-to-slf4j</artifactId>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>

    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- Runs in child processes of ParserFuzzTest. -->
    <dependency>
      <groupId>com.code-intelligence</groupId>
      <artifactId>jazzer</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- Makes certificates, which the JDK reads but does not write. -->
    <dependency>
      <groupId>org.bouncycastle</groupId>
      <artifactId>bcpkix-jdk18on</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-inprocess</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-testing</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>build-helper-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>shared-sources</id>
            <goals>
              <goal>add-source</goal>
            </goals>
            <configuration>
              <sources combine.self="override">
                <source>${project.build.directory}/generated-sources/shared</source>
              </sources>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>copy-dns-classes</id>
            <phase>process-classes</phase>
            <goals>
              <goal>unpack-dependencies</goal>
            </goals>
            <configuration>
              <includeArtifactIds>dnsjava</includeArtifactIds>
              <includes>org/xbill/DNS/**,META-INF/LICENSE</includes>
              <excludes>org/xbill/DNS/spi/**,META-INF/versions/**</excludes>
              <outputDirectory>${project.build.outputDirectory}</outputDirectory>
              <fileMappers>
                <org.codehaus.plexus.components.io.filemappers.RegExpFileMapper>
                  <pattern>^META-INF/LICENSE$</pattern>
                  <replacement>META-INF/LICENSE-dnsjava</replacement>
                </org.codehaus.plexus.components.io.filemappers.RegExpFileMapper>
              </fileMappers>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <classpathDependencyExcludes>
            <classpathDependencyExclude>dnsjava:dnsjava</classpathDependencyExclude>
          </classpathDependencyExcludes>
        </configuration>
      </plugin>
      <!-- target/roster-server.jar is the server with everything in it, beside the module's plain jar: other modules
           depend on the plain one. -->
      <plugin>
        <artifactId>maven-shade-plugin</artifactId>
        <executions>
          <execution>
            <phase>package</phase>
            <goals>
              <goal>shade</goal>
            </goals>
            <configuration>
              <skip>${bundle.skip}</skip>
              <outputFile>${project.build.directory}/shaded/roster-server.jar</outputFile>
              <createDependencyReducedPom>false</createDependencyReducedPom>
              <filters>
                <!-- Ratis brings copies of gRPC and Netty for its own transports, which the server does not use. -->
                <filter>
                  <artifact>org.apache.ratis:ratis-thirdparty-misc</artifact>
                  <excludes>
                    <exclude>org/apache/ratis/thirdparty/io/**</exclude>
                    <exclude>META-INF/io.netty.versions.properties</exclude>
                    <exclude>META-INF/native/**</exclude>
                    <exclude>META-INF/native-image/**</exclude>
                    <exclude>META-INF/services/**</exclude>
                    <exclude>google/**</exclude>
                    <exclude>org/jspecify/**</exclude>
                    <exclude>org/apache/ratis/thirdparty/com/google/common/eventbus/**</exclude>
                    <exclude>org/apache/ratis/thirdparty/com/google/thirdparty/**</exclude>
                  </excludes>
                </filter>
                <!-- On macOS and Windows, the JDK's own TLS serves instead. -->
                <filter>
                  <artifact>io.grpc:grpc-netty-shaded</artifact>
                  <excludes>
                    <exclude>META-INF/native/*osx*</exclude>
                    <exclude>META-INF/native/*windows*</exclude>
                  </excludes>
                </filter>
                <!-- gRPC needs nothing but the status. -->
                <filter>
                  <artifact>com.google.api.grpc:proto-google-common-protos</artifact>
                  <includes>
                    <include>com/google/rpc/*</include>
                    <include>google/rpc/*</include>
                  </includes>
                </filter>
                <filter>
                  <artifact>io.grpc:grpc-services</artifact>
                  <excludes>
                    <exclude>io/grpc/binarylog/**</exclude>
                  </excludes>
                </filter>
                <filter>
                  <artifact>com.google.guava:guava</artifact>
                  <excludes>
                    <exclude>com/google/common/eventbus/**</exclude>
                    <exclude>com/google/thirdparty/**</exclude>
                  </excludes>
                </filter>
                <filter>
                  <artifact>org.mvnpm:htm</artifact>
                  <includes>
                    <include>META-INF/resources/_static/htm/*/preact/standalone.module.js</include>
                    <include>META-INF/resources/_static/htm/*/LICENSE</include>
                  </includes>
                </filter>
                <filter>
                  <artifact>org.webjars.npm:d3-hierarchy</artifact>
                  <includes>
                    <include>META-INF/resources/webjars/d3-hierarchy/*/dist/d3-hierarchy.min.js</include>
                    <include>META-INF/resources/webjars/d3-hierarchy/*/LICENSE</include>
                  </includes>
                </filter>
                <filter>
                  <artifact>org.webjars.npm:uplot</artifact>
                  <includes>
                    <include>META-INF/resources/webjars/uplot/*/dist/uPlot.iife.min.js</include>
                    <include>META-INF/resources/webjars/uplot/*/dist/uPlot.min.css</include>
                    <include>META-INF/resources/webjars/uplot/*/LICENSE</include>
                  </includes>
                </filter>
                <filter>
                  <artifact>org.webjars.npm:codemirror</artifact>
                  <includes>
                    <include>META-INF/resources/webjars/codemirror/*/lib/codemirror.*</include>
                    <include>META-INF/resources/webjars/codemirror/*/addon/dialog/dialog.js</include>
                    <include>META-INF/resources/webjars/codemirror/*/addon/search/search.js</include>
                    <include>META-INF/resources/webjars/codemirror/*/addon/search/searchcursor.js</include>
                    <include>META-INF/resources/webjars/codemirror/*/mode/javascript/javascript.js</include>
                    <include>META-INF/resources/webjars/codemirror/*/mode/properties/properties.js</include>
                    <include>META-INF/resources/webjars/codemirror/*/mode/toml/toml.js</include>
                    <include>META-INF/resources/webjars/codemirror/*/mode/xml/xml.js</include>
                    <include>META-INF/resources/webjars/codemirror/*/mode/yaml/yaml.js</include>
                    <include>META-INF/resources/webjars/codemirror/*/LICENSE</include>
                  </includes>
                </filter>
                <filter>
                  <artifact>org.webjars.npm:diff</artifact>
                  <includes>
                    <include>META-INF/resources/webjars/diff/*/dist/diff.min.js</include>
                    <include>META-INF/resources/webjars/diff/*/LICENSE</include>
                  </includes>
                </filter>
                <filter>
                  <artifact>*:*</artifact>
                  <excludes>
                    <exclude>META-INF/*.SF</exclude>
                    <exclude>META-INF/*.DSA</exclude>
                    <exclude>META-INF/*.RSA</exclude>
                    <exclude>META-INF/INDEX.LIST</exclude>
                    <exclude>META-INF/MANIFEST.MF</exclude>
                    <exclude>META-INF/maven/**</exclude>
                    <exclude>META-INF/proguard/**</exclude>
                    <exclude>META-INF/com.android.tools/**</exclude>
                    <exclude>**/module-info.class</exclude>
                  </excludes>
                </filter>
              </filters>
              <transformers>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ServicesResourceTransformer"/>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ApacheLicenseResourceTransformer"/>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ApacheNoticeResourceTransformer">
                  <addHeader>false</addHeader>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ManifestResourceTransformer">
                  <manifestEntries>
                    <Main-Class>io.roster.server.cli.Main</Main-Class>
                    <Implementation-Title>Roster</Implementation-Title>
                    <Implementation-Version>${project.version}</Implementation-Version>
                    <Enable-Native-Access>ALL-UNNAMED</Enable-Native-Access>
                    <Multi-Release>true</Multi-Release>
                  </manifestEntries>
                </transformer>
              </transformers>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- After the shade plugin, because plugins of one phase run in the order in which they stand here. The archive holds
           for this jar at this place and for the JVM that made it; any other goes on without it. -->
      <plugin>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <!-- The package-info of these sources says why they are copied. -->
          <execution>
            <id>copy-shared-sources</id>
            <phase>generate-sources</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <property name="shared" value="${project.build.directory}/generated-sources/shared/io/roster/server/shared"/>
                <property name="original" location="../client-sdk/src/main/java/io/roster/client/internal/shared"/>
                <copy todir="${shared}" encoding="UTF-8" granularity="0">
                  <fileset dir="${original}"/>
                  <filterchain>
                    <replacestring from="io.roster.client.internal.shared" to="io.roster.server.shared"/>
                  </filterchain>
                </copy>
                <delete>
                  <fileset dir="${shared}">
                    <present present="srconly" targetdir="${original}"/>
                  </fileset>
                </delete>
              </target>
            </configuration>
          </execution>
          <execution>
            <id>write-commit</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <copy file="${project.build.directory}/commit" todir="${project.build.outputDirectory}/io/roster/server/admin/api"
                      overwrite="true"/>
              </target>
            </configuration>
          </execution>
          <execution>
            <id>archive-classes</id>
            <phase>package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target xmlns:if="ant:if" xmlns:unless="ant:unless">
                <exec unless:true="${cyclonedx.skip}"
                      executable="${java.home}/bin/java" dir="${project.build.directory}" logError="true" failonerror="true">
                  <arg line="-XX:TieredStopAtLevel=1 -cp"/>
                  <arg value="${com.google.code.gson:gson:jar}"/>
                  <arg value="${sbom.tools}/DescribeLibraries.java"/>
                  <arg value="${sbom.tools}/nested-libraries.txt"/>
                  <arg line="shaded/roster-server.jar maven-sbom.json roster.cdx.json"/>
                </exec>
                <!-- The command line of a running server. -->
                <copy file="src/main/scripts/roster" tofile="${project.build.directory}/roster"/>
                <chmod file="${project.build.directory}/roster" perm="755"/>
                <!-- An unchanged jar keeps its modification time, and so its CDS archives stay valid. -->
                <condition property="unchanged">
                  <and>
                    <filesmatch file1="${project.build.directory}/shaded/roster-server.jar"
                                file2="${project.build.directory}/roster-server.jar"/>
                    <resourcecontains resource="${project.build.directory}/shaded/built-with"
                                      substring="${java.home} ${java.vm.version} ${project.build.directory}"/>
                  </and>
                </condition>
                <delete unless:set="unchanged" dir="${project.build.directory}" includes="*.jsa"/>
                <move unless:set="unchanged" file="${project.build.directory}/shaded/roster-server.jar"
                      todir="${project.build.directory}"/>
                <echo file="${project.build.directory}/shaded/built-with"
                      message="${java.home} ${java.vm.version} ${project.build.directory}"/>
                <condition property="untrained">
                  <and>
                    <isfalse value="${cds.skip}"/>
                    <not><available file="${project.build.directory}/roster-server.jsa"/></not>
                  </and>
                </condition>
                <exec if:set="untrained" executable="${java.home}/bin/java" timeout="300000"
                      output="${project.build.directory}/class-archive.log">
                  <arg value="-XX:TieredStopAtLevel=1"/>
                  <arg value="-cp"/>
                  <arg value="${project.build.directory}/roster-server.jar"/>
                  <arg value="io.roster.server.cli.CdsTraining"/>
                  <arg value="${project.build.directory}"/>
                </exec>
                <available property="trained" file="${project.build.directory}/roster-server.jsa"/>
                <echo if:set="untrained" unless:set="trained" level="error"
                      message="CDS training failed, so the server starts more slowly. See ${project.build.directory}/class-archive.log"/>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <!-- What is inside that jar, for those who must know. -->
      <plugin>
        <groupId>org.cyclonedx</groupId>
        <artifactId>cyclonedx-maven-plugin</artifactId>
      </plugin>
    </plugins>
  </build>
</project>
