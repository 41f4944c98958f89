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

    <artifactId>vxlan-kernel</artifactId>
    <name>weaved vxlan-kernel</name>
    <description>Kernel datapaths and the netlink they are programmed through.</description>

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
            <artifactId>native-headers</artifactId>
            <type>test-jar</type>
            <scope>test</scope>
        </dependency>
    </dependencies>
</project>
