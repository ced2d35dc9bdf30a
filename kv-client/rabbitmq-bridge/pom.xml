<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>
    <parent>
        <groupId>io.ratiskv</groupId>
        <artifactId>ratis-kv</artifactId>
        <version>0.9.0-SNAPSHOT</version>
        <relativePath>../../pom.xml</relativePath>
    </parent>
    <artifactId>rabbitmq-bridge</artifactId>
    <name>rabbitmq-bridge</name>
    <description>Carries messages between queues of ratis-kv and of RabbitMQ.</description>

    <properties>
        <maven.deploy.skip>false</maven.deploy.skip>
    </properties>
    <dependencies>
        <dependency><groupId>io.ratiskv</groupId><artifactId>kv-client</artifactId></dependency>
        <dependency><groupId>com.rabbitmq</groupId><artifactId>amqp-client</artifactId></dependency>
        <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
        <!-- Only BridgeMeters needs it. -->
        <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-core</artifactId><optional>true</optional></dependency>
    </dependencies>

    <build>
        <plugins>
            <plugin>
                <groupId>org.codehaus.mojo</groupId>
                <artifactId>flatten-maven-plugin</artifactId>
            </plugin>
            <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-source-plugin</artifactId></plugin>
            <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-javadoc-plugin</artifactId></plugin>
        </plugins>
    </build>

    <profiles>
        <profile>
            <id>test-libraries</id>
            <activation><property><name>quick</name><value>!true</value></property></activation>
            <dependencies>
                <dependency><groupId>io.ratiskv</groupId><artifactId>kv-test-fixtures</artifactId><scope>test</scope></dependency>
                <dependency><groupId>io.ratiskv</groupId><artifactId>kv-junit</artifactId><scope>test</scope></dependency>
            </dependencies>
        </profile>
    </profiles>
</project>
