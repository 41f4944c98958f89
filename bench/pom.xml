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

    <artifactId>bench</artifactId>
    <name>weaved bench</name>
    <description>weave-bench.</description>

    <dependencies>
        <dependency>
            <groupId>org.weaved</groupId>
            <artifactId>native-headers</artifactId>
        </dependency>
        <dependency>
            <groupId>org.weaved</groupId>
            <artifactId>core</artifactId>
        </dependency>
        <dependency>
            <groupId>org.weaved</groupId>
            <artifactId>xdp</artifactId>
        </dependency>
        <dependency>
            <groupId>org.weaved</groupId>
            <artifactId>vxlan-kernel</artifactId>
        </dependency>
        <dependency>
            <groupId>org.weaved</groupId>
            <artifactId>gossip</artifactId>
        </dependency>
        <dependency>
            <groupId>org.hdrhistogram</groupId>
            <artifactId>HdrHistogram</artifactId>
        </dependency>
        <dependency>
            <groupId>info.picocli</groupId>
            <artifactId>picocli</artifactId>
        </dependency>
        <dependency>
            <groupId>com.fasterxml.jackson.core</groupId>
            <artifactId>jackson-databind</artifactId>
        </dependency>
        <dependency>
            <groupId>org.weaved</groupId>
            <artifactId>native-headers</artifactId>
            <type>test-jar</type>
            <scope>test</scope>
        </dependency>
    </dependencies>

    <build>
        <resources>
            <resource>
                <directory>src/reference/c</directory>
                <targetPath>weave/bench/carrier</targetPath>
                <includes>
                    <include>sleeve_pump.c</include>
                </includes>
            </resource>
            <resource>
                <directory>src/reference/c</directory>
                <targetPath>weave/bench/xdp</targetPath>
                <includes>
                    <include>xdp_loop.c</include>
                </includes>
            </resource>
        </resources>
    </build>
</project>
