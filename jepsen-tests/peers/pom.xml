<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>
    <parent>
        <groupId>io.ratiskv</groupId>
        <artifactId>ratis-kv</artifactId>
        <version>0.3.0-SNAPSHOT</version>
        <relativePath>../../pom.xml</relativePath>
    </parent>
    <artifactId>peers</artifactId>
    <name>peers</name>
    <description>ratis-kv beside real etcd, ZooKeeper, RabbitMQ and Narayana. A module of its own, for what they bring along.</description>
    <dependencies>
        <!-- Members as processes, and what else the tests have. -->
        <dependency><groupId>io.ratiskv</groupId><artifactId>jepsen-tests</artifactId></dependency>
        <!-- The generator of load, and its clients of ratis-kv. -->
        <dependency><groupId>io.ratiskv</groupId><artifactId>cli</artifactId></dependency>
        <!-- Peers to measure against. The shaded Netty keeps out of the way of ours. -->
        <dependency><groupId>io.grpc</groupId><artifactId>grpc-api</artifactId></dependency>
        <dependency><groupId>io.grpc</groupId><artifactId>grpc-netty-shaded</artifactId></dependency>
        <dependency><groupId>com.rabbitmq</groupId><artifactId>amqp-client</artifactId></dependency>
        <dependency><groupId>io.ratiskv</groupId><artifactId>rabbitmq-bridge</artifactId></dependency>
        <dependency>
            <groupId>org.apache.zookeeper</groupId>
            <artifactId>zookeeper</artifactId>
            <exclusions>
                <!-- Native code that our own members would find and use, unlike members that are not started from here. -->
                <exclusion><groupId>io.netty</groupId><artifactId>netty-transport-native-epoll</artifactId></exclusion>
                <exclusion><groupId>io.netty</groupId><artifactId>netty-tcnative-boringssl-static</artifactId></exclusion>
                <!-- Older than what unpacks PostgreSQL, which brings its own. -->
                <exclusion><groupId>commons-io</groupId><artifactId>commons-io</artifactId></exclusion>
            </exclusions>
        </dependency>
        <dependency><groupId>org.jboss.narayana.jta</groupId><artifactId>narayana-jta</artifactId></dependency>
        <!-- Narayana needs it, but does not bring it. -->
        <dependency><groupId>org.jboss.logging</groupId><artifactId>jboss-logging</artifactId><version>${jboss-logging.version}</version><scope>runtime</scope></dependency>
        <!-- ZooKeeper's servers need them, but do not bring them. -->
        <dependency><groupId>io.dropwizard.metrics</groupId><artifactId>metrics-core</artifactId><scope>runtime</scope></dependency>
        <dependency><groupId>org.xerial.snappy</groupId><artifactId>snappy-java</artifactId><scope>runtime</scope></dependency>
        <!-- Started as processes, never imported. -->
        <dependency><groupId>io.ratiskv</groupId><artifactId>ratis-kv-server</artifactId><scope>runtime</scope></dependency>
        <dependency><groupId>io.ratiskv</groupId><artifactId>ratis-kv-server</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
    </dependencies>

    <build>
        <plugins>
            <plugin>
                <groupId>io.github.ascopes</groupId>
                <artifactId>protobuf-maven-plugin</artifactId>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-failsafe-plugin</artifactId>
                <configuration>
                    <!-- Too few members start to pay for one. -->
                    <systemPropertyVariables><jepsen.class-archives>none</jepsen.class-archives></systemPropertyVariables>
                </configuration>
            </plugin>
        </plugins>
    </build>

    <profiles>
        <profile>
            <!-- Prints what ours is to its limit, and warns of large falls: ./mvnw -B verify -Pbenchmark. Never fails for it. -->
            <id>benchmark</id>
            <build>
                <plugins>
                    <plugin>
                        <groupId>org.codehaus.mojo</groupId>
                        <artifactId>exec-maven-plugin</artifactId>
                        <version>3.6.2</version>
                        <executions>
                            <execution>
                                <phase>verify</phase>
                                <goals><goal>exec</goal></goals>
                                <configuration>
                                    <executable>${project.basedir}/../../bin/peers</executable>
                                    <arguments><argument>guard</argument></arguments>
                                </configuration>
                            </execution>
                        </executions>
                    </plugin>
                </plugins>
            </build>
        </profile>
    </profiles>
</project>
