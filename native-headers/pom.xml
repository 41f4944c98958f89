<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>org.weaved</groupId>
        <artifactId>weaved</artifactId>
        <version>0.3.0</version>
    </parent>

    <artifactId>native-headers</artifactId>
    <name>weaved native headers</name>
    <description>System calls and kernel structures through the JDK's foreign function API.</description>

    <build>
        <plugins>
            <plugin>
                <groupId>org.codehaus.mojo</groupId>
                <artifactId>exec-maven-plugin</artifactId>
                <executions>
                    <execution>
                        <!-- target/libraries: for the tests of all modules, and for the distribution. -->
                        <id>libsodium</id>
                        <phase>generate-resources</phase>
                        <goals>
                            <goal>exec</goal>
                        </goals>
                        <configuration>
                            <executable>${project.basedir}/src/main/build/fetch-libsodium</executable>
                            <arguments>
                                <argument>${project.build.directory}/libraries</argument>
                                <argument>--offline=${settings.offline}</argument>
                            </arguments>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <!-- The test kit (namespaces, vectors, allocation) for the modules above. -->
                <artifactId>maven-jar-plugin</artifactId>
                <executions>
                    <execution>
                        <goals>
                            <goal>test-jar</goal>
                        </goals>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>
</project>
