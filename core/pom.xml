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

    <artifactId>core</artifactId>
    <name>weaved core</name>
    <description>The forwarding engine: frames, ports, sleeve, agents.</description>

    <dependencies>
        <dependency>
            <groupId>org.weaved</groupId>
            <artifactId>native-headers</artifactId>
        </dependency>
        <dependency>
            <groupId>org.agrona</groupId>
            <artifactId>agrona</artifactId>
        </dependency>
        <dependency>
            <groupId>org.weaved</groupId>
            <artifactId>native-headers</artifactId>
            <type>test-jar</type>
            <scope>test</scope>
        </dependency>
        <!-- Opens the sealed vectors; the product's ciphers come through core.overlay. -->
        <dependency>
            <groupId>org.bouncycastle</groupId>
            <artifactId>bcprov-jdk18on</artifactId>
            <scope>test</scope>
        </dependency>
    </dependencies>

    <build>
        <plugins>
            <plugin>
                <!-- The contracts that other modules' implementations are held to. -->
                <artifactId>maven-jar-plugin</artifactId>
                <executions>
                    <execution>
                        <goals>
                            <goal>test-jar</goal>
                        </goals>
                        <configuration>
                            <includes>
                                <include>weave/core/contract/**</include>
                            </includes>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>

    <profiles>
        <profile>
            <id>mutants</id>
            <properties>
                <mutated>weave.core.frame.*,weave.core.sleeve.*,weave.core.forward.*,weave.core.overlay.*</mutated>
                <mutated.by>weave.core.frame.*,weave.core.sleeve.*,weave.core.forward.*,weave.core.overlay.*</mutated.by>
            </properties>
            <build>
                <plugins>
                    <plugin>
                        <groupId>org.pitest</groupId>
                        <artifactId>pitest-maven</artifactId>
                    </plugin>
                </plugins>
            </build>
        </profile>
    </profiles>
</project>
