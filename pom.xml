<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <groupId>org.weaved</groupId>
    <artifactId>weaved</artifactId>
    <version>0.3.0</version>
    <packaging>pom</packaging>

    <name>weaved</name>
    <description>An overlay network for containers: one virtual Ethernet switch across hosts.</description>
    <inceptionYear>2026</inceptionYear>
    <licenses>
        <license>
            <name>Apache License, Version 2.0</name>
            <url>https://www.apache.org/licenses/LICENSE-2.0</url>
        </license>
    </licenses>

    <!-- In the order of reading, which is the order of building: arrows point upwards only. -->
    <modules>
        <module>native-headers</module>
        <module>core</module>
        <module>xdp</module>
        <module>vxlan-kernel</module>
        <module>gossip</module>
        <module>bench</module>
        <module>tools</module>
    </modules>

    <properties>
        <java.release>25</java.release>
        <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
        <project.build.outputTimestamp>2026-11-21T00:00:00Z</project.build.outputTimestamp>

        <agrona.version>2.6.0</agrona.version>
        <netty.version>4.2.18.Final</netty.version>
        <bouncycastle.version>1.86</bouncycastle.version>
        <hdrhistogram.version>2.2.2</hdrhistogram.version>
        <picocli.version>4.7.7</picocli.version>
        <jackson.version>2.22.4</jackson.version>
        <kubernetes-client.version>27.0.1</kubernetes-client.version>
        <!-- Later ones need artifacts that Maven Central does not have. -->
        <prometheus.version>1.8.0</prometheus.version>
        <selenium.version>4.54.0</selenium.version>
        <axe.version>4.11.1</axe.version>
        <junit.version>6.1.3</junit.version>
        <google-java-format.version>2.0.0</google-java-format.version>
        <pitest.version>1.30.2</pitest.version>
        <pitest-junit5.version>1.2.3</pitest-junit5.version>
        <error-prone.version>2.53.0</error-prone.version>

        <!-- Tests that need root and network namespaces run with -Pprivileged; those that need a kernel
             of their own by tools/kernel-lab; soak tests by the option of that name of tools/check. -->
        <excluded.tests>privileged | kernel-lab | soak</excluded.tests>
        <!-- As the launchers have it: without, C2 leaves a system call here and there an object to make. -->
        <test.system-calls>@${maven.multiModuleProjectDirectory}/tools/src/main/dist/libexec/system-calls.options</test.system-calls>
        <test.libraries>-Dweave.libraries=${maven.multiModuleProjectDirectory}/native-headers/target/libraries</test.libraries>
        <test.heap>1g</test.heap>
        <!-- A single test that takes ten minutes hangs. -->
        <test.options>-ea -Djunit.jupiter.extensions.autodetection.enabled=true -Djunit.jupiter.execution.timeout.default=600 -Djunit.jupiter.execution.timeout.threaddump.enabled=true -Xmx${test.heap} ${test.system-calls} ${test.libraries} --enable-native-access=ALL-UNNAMED --add-opens java.base/jdk.internal.misc=ALL-UNNAMED</test.options>
        <!-- Mesh simulations allocate many short-lived objects: G1 needs a fifth more CPU time. -->
        <test.unit-options>-XX:+UseParallelGC</test.unit-options>
        <vectors.dir/>

        <!-- Every check of Error Prone that is on by itself is an error here, but for these. -->
        <error-prone.exceptions>
            ${error-prone.taste} ${error-prone.intended} ${error-prone.foreign} ${error-prone.outdated}
        </error-prone.exceptions>
        <!-- How something is written, be it right or wrong. -->
        <error-prone.taste>
            -Xep:CanonicalDuration:OFF
            -Xep:JdkObsolete:OFF
            -Xep:MissingSummary:OFF
            -Xep:NonApiType:OFF
            -Xep:OperatorPrecedence:OFF
            -Xep:RefactorSwitch:OFF
            -Xep:StringConcatToTextBlock:OFF
        </error-prone.taste>
        <!-- What is done on purpose: arrays indexed by enums and records of bytes where nothing may
             be allocated, identity as the sign that nothing has changed, agents' priorities, counts
             as doubles for metrics, and literal addresses, which tests connect to. -->
        <error-prone.intended>
            -Xep:AddressSelection:OFF
            -Xep:ArrayRecordComponent:OFF
            -Xep:EnumOrdinal:OFF
            -Xep:LongDoubleConversion:OFF
            -Xep:ReferenceEquality:OFF
            -Xep:ThreadPriorityCheck:OFF
        </error-prone.intended>
        <!-- What takes Guava or annotations of Error Prone's own to mend; and netty's futures, most of
             which nobody waits for. -->
        <error-prone.foreign>
            -Xep:AnnotateFormatMethod:OFF
            -Xep:FutureReturnValueIgnored:OFF
            -Xep:ImmutableEnumChecker:OFF
            -Xep:StringSplitter:OFF
        </error-prone.foreign>
        <!-- What is no longer so: text is UTF-8 since Java 18, and System.console() is null again since
             25 where there is none. -->
        <error-prone.outdated>
            -Xep:DefaultCharset:OFF
            -Xep:SystemConsoleNull:OFF
        </error-prone.outdated>
    </properties>

    <dependencyManagement>
        <dependencies>
            <dependency>
                <groupId>org.weaved</groupId>
                <artifactId>native-headers</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>org.weaved</groupId>
                <artifactId>native-headers</artifactId>
                <version>${project.version}</version>
                <type>test-jar</type>
                <scope>test</scope>
            </dependency>
            <dependency>
                <groupId>org.weaved</groupId>
                <artifactId>core</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>org.weaved</groupId>
                <artifactId>core</artifactId>
                <version>${project.version}</version>
                <type>test-jar</type>
                <scope>test</scope>
            </dependency>
            <dependency>
                <groupId>org.weaved</groupId>
                <artifactId>xdp</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>org.weaved</groupId>
                <artifactId>vxlan-kernel</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>org.weaved</groupId>
                <artifactId>gossip</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>org.weaved</groupId>
                <artifactId>bench</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>org.agrona</groupId>
                <artifactId>agrona</artifactId>
                <version>${agrona.version}</version>
            </dependency>
            <dependency>
                <groupId>io.netty</groupId>
                <artifactId>netty-bom</artifactId>
                <version>${netty.version}</version>
                <type>pom</type>
                <scope>import</scope>
            </dependency>
            <dependency>
                <groupId>org.bouncycastle</groupId>
                <artifactId>bcprov-jdk18on</artifactId>
                <version>${bouncycastle.version}</version>
            </dependency>
            <dependency>
                <groupId>org.hdrhistogram</groupId>
                <artifactId>HdrHistogram</artifactId>
                <version>${hdrhistogram.version}</version>
            </dependency>
            <dependency>
                <groupId>info.picocli</groupId>
                <artifactId>picocli</artifactId>
                <version>${picocli.version}</version>
            </dependency>
            <dependency>
                <groupId>com.fasterxml.jackson</groupId>
                <artifactId>jackson-bom</artifactId>
                <version>${jackson.version}</version>
                <type>pom</type>
                <scope>import</scope>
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
                <groupId>io.kubernetes</groupId>
                <artifactId>client-java-api</artifactId>
                <version>${kubernetes-client.version}</version>
            </dependency>
            <dependency>
                <groupId>org.seleniumhq.selenium</groupId>
                <artifactId>selenium-chrome-driver</artifactId>
                <version>${selenium.version}</version>
            </dependency>
            <dependency>
                <groupId>com.deque.html.axe-core</groupId>
                <artifactId>selenium</artifactId>
                <version>${axe.version}</version>
                <exclusions>
                    <!-- What is wanted is the script in it. -->
                    <exclusion>
                        <groupId>*</groupId>
                        <artifactId>*</artifactId>
                    </exclusion>
                </exclusions>
            </dependency>
            <dependency>
                <groupId>org.junit</groupId>
                <artifactId>junit-bom</artifactId>
                <version>${junit.version}</version>
                <type>pom</type>
                <scope>import</scope>
            </dependency>
        </dependencies>
    </dependencyManagement>

    <dependencies>
        <dependency>
            <groupId>org.junit.jupiter</groupId>
            <artifactId>junit-jupiter</artifactId>
            <scope>test</scope>
        </dependency>
        <!-- Reads the test vectors. -->
        <dependency>
            <groupId>com.fasterxml.jackson.core</groupId>
            <artifactId>jackson-databind</artifactId>
            <scope>test</scope>
        </dependency>
    </dependencies>

    <build>
        <pluginManagement>
            <plugins>
                <plugin>
                    <artifactId>maven-clean-plugin</artifactId>
                    <version>3.5.0</version>
                </plugin>
                <plugin>
                    <artifactId>maven-resources-plugin</artifactId>
                    <version>3.5.0</version>
                </plugin>
                <plugin>
                    <artifactId>maven-compiler-plugin</artifactId>
                    <version>3.16.0</version>
                    <configuration>
                        <release>${java.release}</release>
                        <fork>true</fork>
                        <showWarnings>true</showWarnings>
                        <compilerArgs>
                            <!-- Everything but what agrona's missing module descriptor and qualified
                                 exports to modules built later make unavoidable. -->
                            <arg>-Xlint:all,-requires-automatic,-requires-transitive-automatic,-module,-missing-explicit-ctor</arg>
                            <arg>-Werror</arg>
                            <!-- Each module has a compiler of its own, which ends before optimised code
                                 has paid off. -->
                            <arg>-J-XX:TieredStopAtLevel=1</arg>
                            <arg>-J-XX:+UseSerialGC</arg>
                        </compilerArgs>
                    </configuration>
                    <executions>
                        <execution>
                            <id>default-testCompile</id>
                            <configuration>
                                <useModulePath>false</useModulePath>
                                <compilerArgs combine.children="append">
                                    <arg>-Xlint:-restricted</arg>
                                </compilerArgs>
                            </configuration>
                        </execution>
                    </executions>
                </plugin>
                <plugin>
                    <artifactId>maven-surefire-plugin</artifactId>
                    <version>3.6.1</version>
                    <configuration>
                        <useModulePath>false</useModulePath>
                        <argLine>${test.options} ${test.unit-options}</argLine>
                        <excludedGroups>${excluded.tests}</excludedGroups>
                        <trimStackTrace>false</trimStackTrace>
                        <systemPropertyVariables>
                            <vectors.dir>${vectors.dir}</vectors.dir>
                        </systemPropertyVariables>
                    </configuration>
                </plugin>
                <plugin>
                    <artifactId>maven-failsafe-plugin</artifactId>
                    <version>3.6.1</version>
                    <configuration>
                        <useModulePath>false</useModulePath>
                        <argLine>${test.options}</argLine>
                        <excludedGroups>${excluded.tests}</excludedGroups>
                        <trimStackTrace>false</trimStackTrace>
                    </configuration>
                </plugin>
                <plugin>
                    <!-- The newest that packs module-info.class as it is. Later ones hand the jar to the
                         jar tool of the JDK that Maven itself runs on, and an older one refuses it. -->
                    <artifactId>maven-jar-plugin</artifactId>
                    <version>3.0.2</version>
                </plugin>
                <plugin>
                    <artifactId>maven-dependency-plugin</artifactId>
                    <version>3.11.0</version>
                </plugin>
                <plugin>
                    <artifactId>maven-assembly-plugin</artifactId>
                    <version>3.7.1</version>
                </plugin>
                <plugin>
                    <groupId>org.codehaus.mojo</groupId>
                    <artifactId>exec-maven-plugin</artifactId>
                    <version>3.5.0</version>
                </plugin>
                <plugin>
                    <groupId>org.codehaus.mojo</groupId>
                    <artifactId>properties-maven-plugin</artifactId>
                    <version>1.3.1</version>
                </plugin>
                <plugin>
                    <artifactId>maven-antrun-plugin</artifactId>
                    <version>3.2.0</version>
                </plugin>
                <plugin>
                    <groupId>org.vafer</groupId>
                    <artifactId>jdeb</artifactId>
                    <version>1.15</version>
                </plugin>
                <plugin>
                    <groupId>org.cyclonedx</groupId>
                    <artifactId>cyclonedx-maven-plugin</artifactId>
                    <version>2.9.3</version>
                </plugin>
                <plugin>
                    <artifactId>maven-install-plugin</artifactId>
                    <version>3.1.4</version>
                </plugin>
                <plugin>
                    <groupId>com.diffplug.spotless</groupId>
                    <artifactId>spotless-maven-plugin</artifactId>
                    <version>3.11.0</version>
                    <configuration>
                        <java>
                            <googleJavaFormat>
                                <version>${google-java-format.version}</version>
                                <style>AOSP</style>
                                <reflowLongStrings>true</reflowLongStrings>
                            </googleJavaFormat>
                        </java>
                    </configuration>
                </plugin>
            </plugins>
        </pluginManagement>
        <plugins>
            <plugin>
                <artifactId>maven-enforcer-plugin</artifactId>
                <version>3.7.0</version>
                <executions>
                    <execution>
                        <id>ground</id>
                        <goals>
                            <goal>enforce</goal>
                        </goals>
                        <configuration>
                            <rules>
                                <requireMavenVersion>
                                    <version>[3.6.3,)</version>
                                </requireMavenVersion>
                                <dependencyConvergence/>
                            </rules>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <!-- Maven may run on an older JDK: the compiler and the tests run on the newest one found. -->
                <artifactId>maven-toolchains-plugin</artifactId>
                <version>3.3.0</version>
                <executions>
                    <execution>
                        <goals>
                            <goal>select-jdk-toolchain</goal>
                        </goals>
                        <configuration>
                            <version>[${java.release},)</version>
                            <!-- Select one even if Maven runs on it: else `java` is the PATH's. -->
                            <useJdk>Never</useJdk>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>

    <profiles>
        <profile>
            <!-- google-java-format reads Java 25 only when it runs on it; the gate does. -->
            <id>format</id>
            <activation>
                <jdk>[25,)</jdk>
            </activation>
            <build>
                <plugins>
                    <plugin>
                        <groupId>com.diffplug.spotless</groupId>
                        <artifactId>spotless-maven-plugin</artifactId>
                        <executions>
                            <execution>
                                <phase>validate</phase>
                                <goals>
                                    <goal>check</goal>
                                </goals>
                            </execution>
                        </executions>
                    </plugin>
                </plugins>
            </build>
        </profile>
        <profile>
            <!-- Everything: root, network namespaces, real daemons. -->
            <id>privileged</id>
            <properties>
                <excluded.tests>kernel-lab | soak</excluded.tests>
            </properties>
        </profile>
        <profile>
            <!-- Has Error Prone look at all code, tests too. That more than doubles the time of a compiler that
                 has just started, so the gate asks for it, and daily builds do without. -->
            <id>lint</id>
            <build>
                <pluginManagement>
                    <plugins>
                        <plugin>
                            <artifactId>maven-compiler-plugin</artifactId>
                            <configuration>
                                <compilerArgs combine.children="append">
                                    <arg>-XDcompilePolicy=simple</arg>
                                    <arg>--should-stop=ifError=FLOW</arg>
                                    <arg>-Xplugin:ErrorProne ${error-prone.exceptions}</arg>
                                    <!-- Error Prone looks into the compiler. -->
                                    <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.api=ALL-UNNAMED</arg>
                                    <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.file=ALL-UNNAMED</arg>
                                    <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.main=ALL-UNNAMED</arg>
                                    <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.model=ALL-UNNAMED</arg>
                                    <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.parser=ALL-UNNAMED</arg>
                                    <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.processing=ALL-UNNAMED</arg>
                                    <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.tree=ALL-UNNAMED</arg>
                                    <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.util=ALL-UNNAMED</arg>
                                    <arg>-J--add-opens=jdk.compiler/com.sun.tools.javac.code=ALL-UNNAMED</arg>
                                    <arg>-J--add-opens=jdk.compiler/com.sun.tools.javac.comp=ALL-UNNAMED</arg>
                                </compilerArgs>
                                <annotationProcessorPaths>
                                    <path>
                                        <groupId>com.google.errorprone</groupId>
                                        <artifactId>error_prone_core</artifactId>
                                        <version>${error-prone.version}</version>
                                    </path>
                                </annotationProcessorPaths>
                            </configuration>
                        </plugin>
                    </plugins>
                </pluginManagement>
            </build>
        </profile>
        <profile>
            <!-- Puts small faults into classes, one at a time, and counts those that a test notices. A
                 module says in `mutated` which classes, and in `mutated.by` which tests are to notice. -->
            <id>mutants</id>
            <build>
                <pluginManagement>
                    <plugins>
                        <plugin>
                            <groupId>org.pitest</groupId>
                            <artifactId>pitest-maven</artifactId>
                            <version>${pitest.version}</version>
                            <dependencies>
                                <dependency>
                                    <groupId>org.pitest</groupId>
                                    <artifactId>pitest-junit5-plugin</artifactId>
                                    <version>${pitest-junit5.version}</version>
                                </dependency>
                            </dependencies>
                            <executions>
                                <execution>
                                    <id>mutants</id>
                                    <phase>process-test-classes</phase>
                                    <goals>
                                        <goal>mutationCoverage</goal>
                                    </goals>
                                    <configuration>
                                        <targetClasses>${mutated}</targetClasses>
                                        <targetTests>${mutated.by}</targetTests>
                                        <!-- They take long, or count on a machine that is not busy. -->
                                        <excludedTestClasses>*.Hostile*,*StormTest,*SpeedTest,*ServerTest,*.StrangersTest,*.UpstreamOrderTest</excludedTestClasses>
                                        <avoidCallsTo>java.lang.System$Logger</avoidCallsTo>
                                        <failWhenNoMutations>false</failWhenNoMutations>
                                        <threads>2</threads>
                                        <!-- By so many milliseconds a test may take longer than usual. Many
                                             faults make a loop endless. -->
                                        <timeoutConstant>2000</timeoutConstant>
                                        <!-- It would read the expression of tags as a list. -->
                                        <parseSurefireConfig>false</parseSurefireConfig>
                                        <excludedGroups>privileged,kernel-lab</excludedGroups>
                                        <!-- Each class has its faults in a JVM of its own, and another one after each
                                             endless loop. So random tests are short there, and FoundNotRun has
                                             them found quickly. A fault in SparseLongs can end the JVM. -->
                                        <argLine>${test.options} -Dtest.seed=1 -Dtest.rounds=5 -Xmx256m -XX:+ExitOnOutOfMemoryError -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:ErrorFile=${project.build.directory}/hs_err.log</argLine>
                                        <outputFormats>XML,HTML</outputFormats>
                                    </configuration>
                                </execution>
                            </executions>
                        </plugin>
                    </plugins>
                </pluginManagement>
            </build>
        </profile>
    </profiles>
</project>
