<?xml version="1.0" encoding="UTF-8"?>
<!-- Builds target/kringle-VERSION.tar.gz for one platform. pom.xml passes root, target, name and requested. -->
<project default="archive">
  <!-- The supported platforms, with the names that RocksDB and Netty give them. bin/kringle derives the same names. -->
  <property name="rocksdb.linux-x86_64" value="linux64.so"/>
  <property name="rocksdb.linux-x86_64-musl" value="linux64-musl.so"/>
  <property name="rocksdb.linux-aarch64" value="linux-aarch64.so"/>
  <property name="rocksdb.linux-aarch64-musl" value="linux-aarch64-musl.so"/>
  <property name="rocksdb.macos-x86_64" value="osx-x86_64.jnilib"/>
  <property name="rocksdb.macos-aarch64" value="osx-arm64.jnilib"/>
  <property name="netty.linux-x86_64" value="linux-x86_64"/>
  <property name="netty.linux-aarch64" value="linux-aarch_64"/>
  <!-- gRPC has a private Netty. Without its native libraries, it uses the JDK's TLS and NIO. -->
  <property name="grpc.linux-x86_64" value="x86_64.so"/>
  <property name="grpc.linux-aarch64" value="aarch_64.so"/>
  <property name="grpc.macos-x86_64" value="x86_64.jnilib"/>
  <property name="grpc.macos-aarch64" value="aarch_64.jnilib"/>

  <!-- Sets a property to the value of another, if that one exists. -->
  <macrodef name="lookup">
    <attribute name="property"/>
    <attribute name="from"/>
    <sequential>
      <condition property="@{property}" value="${@{from}}">
        <isset property="@{from}"/>
      </condition>
    </sequential>
  </macrodef>

  <!-- Rewrites links in the documents of the archive. -->
  <macrodef name="relink">
    <attribute name="match"/>
    <attribute name="replace"/>
    <sequential>
      <replaceregexp match="@{match}" replace="@{replace}" flags="g" encoding="UTF-8">
        <fileset dir="${home}" includes="**/*.md"/>
      </replaceregexp>
    </sequential>
  </macrodef>

  <target name="platform">
    <condition property="host.os" value="macos">
      <os family="mac"/>
    </condition>
    <condition property="host.os" value="linux" else="${os.name}">
      <os name="linux"/>
    </condition>
    <condition property="host.arch" value="x86_64" else="${os.arch}">
      <os arch="amd64"/>
    </condition>
    <condition property="host.libc" value="-musl" else="">
      <and>
        <available file="/lib/ld-musl-${host.arch}.so.1"/>
        <!-- A glibc system may have musl installed too. -->
        <not>
          <available file="/etc/ld.so.conf"/>
        </not>
      </and>
    </condition>
    <condition property="platform" value="${host.os}-${host.arch}${host.libc}" else="${requested}">
      <equals arg1="${requested}" arg2="host"/>
    </condition>
    <lookup property="rocksdb" from="rocksdb.${platform}"/>
    <lookup property="netty" from="netty.${platform}"/>
    <property name="netty" value="none"/>
    <lookup property="grpc" from="grpc.${platform}"/>
    <property name="grpc" value="none"/>
    <fail unless="rocksdb"
          message="There is no distribution for ${platform}. Set -Ddist.platform to linux-x86_64, linux-aarch64, one of these followed by -musl, macos-x86_64 or macos-aarch64."/>
  </target>

  <target name="archive" depends="platform">
    <property name="home" location="${target}/stage"/>
    <delete dir="${home}"/>
    <delete>
      <fileset dir="${target}" includes="kringle-*.tar.gz" erroronmissingdir="false"/>
    </delete>

    <copy todir="${home}">
      <fileset dir="${root}/tools/dist/src/main/dist"/>
      <!-- The archive has its own README, because that of the repository begins with a build. -->
      <fileset dir="${root}" includes="LICENSE *.md docs/** samples/**" excludes="README.md **/target/**"/>
    </copy>
    <copy todir="${home}/conf/reference">
      <fileset dir="${root}" includes="*/src/main/resources/reference.conf */*/src/main/resources/reference.conf"/>
      <regexpmapper from="([^/]+)/src/main/resources/reference\.conf$" to="\1.conf" handledirsep="true"/>
    </copy>
    <!-- Links to files that have moved follow them. Links to sources that the archive lacks become text. -->
    <relink match="\]\((?:\.\./){5}" replace="]("/>
    <relink match="\]\(((?:\.\./)*)tools/dist/src/main/dist/" replace="](\1"/>
    <relink match="\]\(((?:\.\./)*)(?:[\w-]+/)?([\w-]+)/src/main/resources/reference\.conf\)"
            replace="](\1conf/reference/\2.conf)"/>
    <relink match="\[([^\[\]]*)\]\((?:\.\./)*(?!samples/)((?:\.ci|tools|[\w/-]+/src)/[^)]*)\)"
            replace="\1 (`\2` in the repository)"/>
    <mkdir dir="${home}/completion"/>
    <java classname="io.kringle.cli.Main" classpathref="maven.runtime.classpath" fork="true" failonerror="true"
          output="${home}/completion/kringle.bash" logError="true">
      <jvmarg value="-XX:TieredStopAtLevel=1"/>
      <arg line="completion bash"/>
    </java>
    <!-- Missing in an offline build, in which its plugin does not run. -->
    <copy todir="${home}" file="${target}/sbom.json" failonerror="false"/>
    <!-- The poms of this Akka name a licence that has since changed: see docs/reference/dependencies.md. -->
    <replaceregexp match='"BUSL-1\.1",\s*"url" : "[^"]*"([\s\]},]*"purl" : "pkg:maven/com\.typesafe\.akka/[^@]*@2\.8\.5\?)'
                   replace='"Apache-2.0", "url" : "https://www.apache.org/licenses/LICENSE-2.0", "properties" : [{"name" : "kringle:evidence",
                            "value" : "change date 2026-09-20; see docs/reference/dependencies.md#the-licence-of-akka"}]\1'
                   flags="g" encoding="UTF-8">
      <fileset dir="${home}" includes="sbom.json"/>
    </replaceregexp>
    <copy todir="${home}/lib" file="${root}/cli/src/main/bash/launcher.sh"/>
    <echo file="${home}/lib/platform" message="${platform}&#10;"/>

    <copy todir="${home}/lib" flatten="true">
      <restrict>
        <path refid="maven.runtime.classpath"/>
        <name name="*.jar"/>
        <not>
          <name name="*rocksdbjni-*.jar"/>
        </not>
        <not>
          <name name="*grpc-netty-shaded-*.jar"/>
        </not>
        <or>
          <name name="*netty-*-${netty}.jar"/>
          <not>
            <name regex="netty-(transport-native-epoll|tcnative-boringssl-static)-[^/]*\.jar$"/>
          </not>
        </or>
      </restrict>
    </copy>
    <basename property="rocksdb.jar" file="${org.rocksdb:rocksdbjni:jar}" suffix=".jar"/>
    <zip destfile="${home}/lib/${rocksdb.jar}-${platform}.jar">
      <zipfileset src="${org.rocksdb:rocksdbjni:jar}" includes="META-INF/** org/** librocksdbjni-${rocksdb}"/>
    </zip>
    <basename property="grpc.jar" file="${io.grpc:grpc-netty-shaded:jar}" suffix=".jar"/>
    <zip destfile="${home}/lib/${grpc.jar}-${platform}.jar">
      <zipfileset src="${io.grpc:grpc-netty-shaded:jar}" excludes="META-INF/native/**"/>
      <zipfileset src="${io.grpc:grpc-netty-shaded:jar}" includes="META-INF/native/*_${grpc}"/>
    </zip>

    <tar destfile="${target}/${name}.tar.gz" compression="gzip" longfile="posix">
      <tarfileset dir="${home}" prefix="${name}" excludes="bin/*,deploy/roll"/>
      <tarfileset dir="${home}" prefix="${name}" includes="bin/*,deploy/roll" filemode="755"/>
    </tar>
  </target>
</project>
