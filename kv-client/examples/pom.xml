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
    <artifactId>standalone-programs</artifactId>
    <packaging>pom</packaging>
    <name>standalone-programs</name>
    <description>Compiles, with the static checks, the examples and the other programs that scripts run from their source.</description>

    <dependencies>
        <dependency><groupId>io.ratiskv</groupId><artifactId>kv-sql-sync</artifactId><scope>test</scope></dependency>
        <dependency><groupId>io.ratiskv</groupId><artifactId>kv-junit</artifactId><scope>test</scope></dependency>
        <dependency><groupId>io.ratiskv</groupId><artifactId>kv-transactions</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.postgresql</groupId><artifactId>postgresql</artifactId><scope>test</scope></dependency>
        <dependency><groupId>com.zaxxer</groupId><artifactId>HikariCP</artifactId><version>${hikaricp.version}</version><scope>test</scope></dependency>
    </dependencies>

    <build>
        <plugins>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-compiler-plugin</artifactId>
                <configuration><skip>${extended.skip}</skip></configuration>
                <!-- One for each program, because their classes have the same names. -->
                <executions>
                    <execution>
                        <id>orders</id>
                        <goals><goal>testCompile</goal></goals>
                        <configuration>
                            <compileSourceRoots><root>${project.basedir}/orders</root></compileSourceRoots>
                            <outputDirectory>${project.build.directory}/orders</outputDirectory>
                        </configuration>
                    </execution>
                    <execution>
                        <id>rabbitmq</id>
                        <goals><goal>testCompile</goal></goals>
                        <configuration>
                            <compileSourceRoots><root>${project.basedir}/rabbitmq</root></compileSourceRoots>
                            <outputDirectory>${project.build.directory}/rabbitmq</outputDirectory>
                        </configuration>
                    </execution>
                    <execution>
                        <id>store</id>
                        <goals><goal>testCompile</goal></goals>
                        <configuration>
                            <compileSourceRoots><root>${project.basedir}/store</root></compileSourceRoots>
                            <outputDirectory>${project.build.directory}/store</outputDirectory>
                        </configuration>
                    </execution>
                    <execution>
                        <id>transfers</id>
                        <goals><goal>testCompile</goal></goals>
                        <configuration>
                            <compileSourceRoots><root>${project.basedir}/transfers</root></compileSourceRoots>
                            <outputDirectory>${project.build.directory}/transfers</outputDirectory>
                        </configuration>
                    </execution>
                    <execution>
                        <id>published-libraries</id>
                        <goals><goal>testCompile</goal></goals>
                        <configuration>
                            <compileSourceRoots><root>${project.basedir}/../../deploy/release/src/application/src/test/java</root></compileSourceRoots>
                            <outputDirectory>${project.build.directory}/published-libraries</outputDirectory>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>

    <profiles>
        <profile>
            <id>test-libraries</id>
            <activation><property><name>quick</name><value>!true</value></property></activation>
            <dependencies>
                <dependency><groupId>io.ratiskv</groupId><artifactId>kv-test-fixtures</artifactId><scope>test</scope></dependency>
            </dependencies>
        </profile>
    </profiles>
</project>
