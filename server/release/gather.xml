<?xml version="1.0" encoding="UTF-8"?>
<!--
SPDX-FileCopyrightText: The Roster authors
SPDX-License-Identifier: Apache-2.0

Puts the files of all packages together: target/root is what the archive, the Debian package and the image contain.
The archive also gets target/archive, so that the manual can be followed without a checkout.
-->
<project default="all">
  <loadfile property="commit" srcfile="target/commit"/>
  <filterset id="build">
    <filter token="version" value="${version}"/>
    <filter token="commit" value="${commit}"/>
  </filterset>

  <target name="all" depends="root, manual, completions, debian, chart, example, maven, image, archive"/>

  <target name="root">
    <delete dir="${release}"/>
    <delete dir="target/root"/>
    <copy file="../src/main/scripts/roster" todir="target/root/bin"/>
    <fixcrlf file="../src/main/scripts/roster.cmd" destdir="target/root/bin" eol="crlf"/>
    <copy file="../target/roster-server.jar" todir="target/root/lib"/>
    <copy file="../../LICENSE" todir="target/root"/>
    <!-- Scanners recognize an SBOM by this suffix. Releases before 0.9 had only the second name. -->
    <copy file="../target/roster.cdx.json" todir="target/root"/>
    <copy file="../target/roster.cdx.json" tofile="target/root/sbom.json"/>
    <copy file="../target/roster.cdx.json" tofile="${release}/roster-${version}.cdx.json"/>
    <echo file="target/root/VERSION" message="${version}+${commit}&#10;"/>
    <copy todir="target/root/licenses" includeEmptyDirs="false">
      <fileset dir="target/licenses"/>
      <regexpmapper from="^([^/]+)-jar/(.*/)?([^/]+)$" to="\1/\3" handledirsep="true"/>
    </copy>
    <copy todir="target/root/licenses">
      <fileset dir="licenses"/>
    </copy>
    <copy todir="target/root/licenses/fastdoubleparser">
      <fileset dir="target/root/licenses/jackson-core" includes="FastDoubleParser*"/>
    </copy>
  </target>

  <target name="manual">
    <copy todir="target/root">
      <fileset dir=".." includes="docs/**, registry/*.md, ARCHITECTURE.md, CODE-TOUR.md, CHANGELOG.md" excludes="docs/**/target/**"/>
      <fileset dir="archive" includes="README.md"/>
    </copy>
    <replace file="target/root/README.md" token="](../../" value="](" encoding="UTF-8"/>
    <copy todir="target/root/proto">
      <fileset dir="../../proto/src/main/proto"/>
    </copy>
    <copy file="../../integration-tests/src/test/python/replaced_connections.py" todir="target/root/python"/>
    <!-- Links to those files lead to their copies. -->
    <replaceregexp match="(\]\((?:\.\./)*)\.\./(?:proto/src/main/(?=proto)|integration-tests/src/test/(?=python/replaced_connections))"
                   replace="\1" flags="g" encoding="UTF-8">
      <fileset dir="target/root" includes="**/*.md" excludes="licenses/**"/>
    </replaceregexp>
    <!-- Only the archive has these, so the links become text with the path there. -->
    <replaceregexp match="\[([^\]]+)\]\((?:\.\./)+(?:release/(?=chart/values)|(?=client-sdk/examples/))([^)]+)\)"
                   replace="\1 (`\2` in the archive)" flags="g" encoding="UTF-8">
      <fileset dir="target/root" includes="docs/*.md"/>
    </replaceregexp>
    <replaceregexp match="\[Javadoc\]\([^)]+\)" replace="Javadoc (a jar below `maven` in the archive)" flags="g" encoding="UTF-8">
      <fileset dir="target/root" includes="docs/*.md"/>
    </replaceregexp>
    <!-- Links to files that only the repository has become text, with a path from its root. -->
    <replaceregexp match="\]\((?=src/|pom\.xml)" replace="](server/registry/" flags="g" encoding="UTF-8">
      <fileset dir="target/root" includes="registry/*.md"/>
    </replaceregexp>
    <replaceregexp match="\]\((?:\.\./)?(?=release/|src/|registry/(?!README))" replace="](server/" flags="g" encoding="UTF-8">
      <fileset dir="target/root" includes="*.md, docs/*.md, registry/*.md"/>
    </replaceregexp>
    <replaceregexp match="\[([^\]]+)\]\((?:\.\./)*((?:\.github|client-sdk|integration-tests|proto(?!/roster/)|server)/[^)#]*|(?&lt;=\.\./\.\./)README\.md)[^)]*\)"
                   replace="\1 (`\2` in the sources)" flags="g" encoding="UTF-8">
      <fileset dir="target/root" includes="**/*.md" excludes="licenses/**"/>
    </replaceregexp>
    <replaceregexp match=" \((`[^`]+`) in the sources\)" replace="〔源码中的 \1〕" flags="g" encoding="UTF-8">
      <fileset dir="target/root" includes="docs/*-zh.*"/>
    </replaceregexp>
  </target>

  <target name="completions">
    <macrodef name="completion">
      <attribute name="shell"/>
      <attribute name="file"/>
      <sequential>
        <exec executable="${java.home}/bin/java" output="target/root/completions/@{file}" logError="true" failonerror="true">
          <arg line="-XX:TieredStopAtLevel=1 -jar target/root/lib/roster-server.jar completion @{shell}"/>
        </exec>
      </sequential>
    </macrodef>
    <mkdir dir="target/root/completions"/>
    <completion shell="bash" file="roster.bash"/>
    <completion shell="zsh" file="_roster"/>
    <completion shell="fish" file="roster.fish"/>
    <fixcrlf srcdir="target/root/completions" eol="lf"/>
  </target>

  <target name="debian">
    <copy todir="target/control" overwrite="true">
      <fileset dir="debian/control"/>
      <filterset refid="build"/>
    </copy>
  </target>

  <target name="chart">
    <delete dir="target/chart"/>
    <copy todir="target/chart">
      <fileset dir="chart"/>
      <filterset refid="build"/>
    </copy>
    <replace file="target/chart/values.yaml" token="repository: roster" value="repository: ${image}" encoding="UTF-8"/>
  </target>

  <target name="example">
    <copy todir="${release}/example">
      <fileset dir="example"/>
      <filterset refid="build"/>
    </copy>
    <copy file="../../client-sdk/target/roster-client-all.jar" todir="${release}/example"/>
  </target>

  <!-- A Maven repository. -->
  <target name="maven">
    <macrodef name="artifact">
      <attribute name="name"/>
      <attribute name="module"/>
      <attribute name="to" default="${release}/maven/io/roster/@{name}/${version}"/>
      <sequential>
        <copy file="../../@{module}/target/published.pom" tofile="@{to}/@{name}-${version}.pom"/>
        <copy todir="@{to}">
          <fileset dir="../../@{module}/target" erroronmissingdir="false"
                   includes="@{name}-${version}.jar, @{name}-${version}-sources.jar, @{name}-${version}-javadoc.jar"/>
        </copy>
      </sequential>
    </macrodef>
    <artifact name="roster-parent" module="."/>
    <artifact name="roster-bom" module="client-sdk/bom"/>
    <artifact name="roster-proto" module="proto"/>
    <artifact name="roster-client" module="client-sdk"/>
    <artifact name="roster-client-shaded" module="client-sdk/shaded"/>
    <artifact name="roster-spring-boot-starter" module="client-sdk/spring-boot-starter"/>
    <artifact name="roster-junit" module="client-sdk/junit"/>
    <replace dir="${release}/maven" includes="**/*.pom" token="$${repository.url}" value="${url}" encoding="UTF-8"/>
    <copy file="../../client-sdk/shaded/target/roster-client-shaded.cdx.json"
          tofile="${release}/maven/io/roster/roster-client-shaded/${version}/roster-client-shaded-${version}-sbom.cdx.json"/>
    <checksum algorithm="SHA-1" fileext=".sha1">
      <fileset dir="${release}/maven"/>
    </checksum>
  </target>

  <target name="image">
    <copy todir="${release}">
      <fileset dir="image"/>
      <filterset refid="build"/>
    </copy>
  </target>

  <target name="archive">
    <delete dir="target/archive"/>
    <copy todir="target/archive">
      <fileset dir="target" includes="chart/**"/>
      <fileset dir="archive" includes=".dockerignore"/>
      <fileset dir="${release}" includes="Dockerfile, entrypoint, maven/**"/>
      <!-- At the paths of a checkout, so that the manual's commands work in both. -->
      <fileset dir="../.." includes="client-sdk/target/roster-client-all.jar, client-sdk/examples/**"
               excludes="client-sdk/examples/*/target/**"/>
    </copy>
    <!-- This Dockerfile is inside the archive. A strict umask may have made the unpacked files private. -->
    <replace file="target/archive/Dockerfile" token="ADD roster-${version}.tar.gz /opt/" failOnNoReplacements="true"
             value="COPY . /opt/roster-${version}/&#10;RUN find /opt/roster-${version} \( ! -perm -o=r -o -name roster \) -exec chmod a+rx {} +"/>
  </target>

  <!-- Runs after the packages are made. The format is that of sha256sum. -->
  <target name="checksums">
    <delete dir="target/checksums"/>
    <checksum algorithm="SHA-256" todir="target/checksums" pattern="{0}  {1}">
      <fileset dir="${release}" includes="*" excludes="SHA256SUMS"/>
    </checksum>
    <concat destfile="${release}/SHA256SUMS">
      <sort>
        <fileset dir="target/checksums"/>
      </sort>
    </concat>
    <fixcrlf file="${release}/SHA256SUMS" eol="lf"/>
  </target>
</project>
