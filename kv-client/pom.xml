<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>
    <parent>
        <groupId>io.ratiskv</groupId>
        <artifactId>ratis-kv</artifactId>
        <version>0.9.0-SNAPSHOT</version>
    </parent>
    <artifactId>kv-client</artifactId>
    <name>kv-client</name>
    <description>The Java client.</description>
    <properties>
        <maven.deploy.skip>false</maven.deploy.skip>
    </properties>
    <dependencies>
        <dependency><groupId>io.ratiskv</groupId><artifactId>kv-protocol</artifactId></dependency>
        <dependency><groupId>com.github.ben-manes.caffeine</groupId><artifactId>caffeine</artifactId></dependency>
        <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId></dependency>
        <dependency><groupId>io.netty</groupId><artifactId>netty-buffer</artifactId></dependency>
        <dependency><groupId>io.netty</groupId><artifactId>netty-codec-base</artifactId></dependency>
        <dependency><groupId>io.netty</groupId><artifactId>netty-common</artifactId></dependency>
        <dependency><groupId>io.netty</groupId><artifactId>netty-handler</artifactId></dependency>
        <dependency><groupId>io.netty</groupId><artifactId>netty-transport</artifactId></dependency>

        <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId><scope>test</scope></dependency>
        <!-- A relational database for the test of recipes.JdbcFence. -->
        <dependency><groupId>com.h2database</groupId><artifactId>h2</artifactId><scope>test</scope></dependency>
    </dependencies>

    <build>
        <plugins>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-surefire-plugin</artifactId>
                <!-- These tests mostly wait for timeouts, and most modules wait for this one. -->
                <configuration><forkCount>3</forkCount></configuration>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-jar-plugin</artifactId>
                <configuration>
                    <archive>
                        <manifestEntries>
                            <Automatic-Module-Name>io.ratiskv.client</Automatic-Module-Name>
                        </manifestEntries>
                    </archive>
                </configuration>
                <executions>
                    <execution>
                        <!-- The in-memory store, for the tests of other modules. -->
                        <phase>${test-jar.phase}</phase>
                        <goals><goal>test-jar</goal></goals>
                        <configuration>
                            <includes><include>io/ratiskv/client/memory/**</include></includes>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <!-- Netty, protobuf, Caffeine and the generated protocol classes are shaded and relocated, so that an application may
                 have any version of them. The API shows none of their types. -->
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-shade-plugin</artifactId>
                <executions>
                    <execution>
                        <phase>package</phase>
                        <goals><goal>shade</goal></goals>
                        <configuration>
                            <dependencyReducedPomLocation>${project.build.directory}/dependency-reduced-pom.xml</dependencyReducedPomLocation>
                            <minimizeJar>true</minimizeJar>
                            <artifactSet>
                                <excludes>
                                    <exclude>org.jspecify:jspecify</exclude>
                                    <exclude>com.google.errorprone:*</exclude>
                                </excludes>
                            </artifactSet>
                            <relocations>
                                <relocation><pattern>io.netty</pattern><shadedPattern>io.ratiskv.client.internal.netty</shadedPattern></relocation>
                                <relocation><pattern>com.google.protobuf</pattern><shadedPattern>io.ratiskv.client.internal.protobuf</shadedPattern></relocation>
                                <relocation><pattern>com.github.benmanes.caffeine</pattern><shadedPattern>io.ratiskv.client.internal.caffeine</shadedPattern></relocation>
                                <relocation><pattern>io.ratiskv.protocol</pattern><shadedPattern>io.ratiskv.client.internal.protocol</shadedPattern></relocation>
                            </relocations>
                            <filters>
                                <filter>
                                    <!-- Caffeine finds the classes for a cache's features by name: these are of NearCache's. The plugin compares
                                         names without .class here. -->
                                    <artifact>com.github.ben-manes.caffeine:caffeine</artifact>
                                    <excludeDefaults>false</excludeDefaults>
                                    <includes>
                                        <include>com/github/benmanes/caffeine/cache/SSLMW</include>
                                        <include>com/github/benmanes/caffeine/cache/PSMW</include>
                                    </includes>
                                </filter>
                                <filter>
                                    <artifact>*:*</artifact>
                                    <excludes>
                                        <exclude>META-INF/maven/**</exclude>
                                        <exclude>META-INF/native-image/**</exclude>
                                        <exclude>META-INF/versions/*/module-info.class</exclude>
                                        <exclude>META-INF/*.versions.properties</exclude>
                                        <exclude>META-INF/INDEX.LIST</exclude>
                                        <exclude>META-INF/services/reactor.blockhound.*</exclude>
                                        <exclude>module-info.class</exclude>
                                        <exclude>**/*.proto</exclude>
                                    </excludes>
                                </filter>
                            </filters>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <!-- The published POM is flattened after the jar is built, so shaded libraries are
                 no longer dependencies. -->
            <plugin>
                <groupId>org.codehaus.mojo</groupId>
                <artifactId>flatten-maven-plugin</artifactId>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-source-plugin</artifactId>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-javadoc-plugin</artifactId>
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
