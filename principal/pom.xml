<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>dev.sluice</groupId>
  <artifactId>sluice-principal</artifactId>
  <version>${revision}</version>
  <packaging>jar</packaging>
  <name>Sluice's principal builder for Kafka</name>
  <description>Authenticates the clients of a stock Kafka broker by their Istio mesh identity.</description>

  <properties>
    <revision>dev</revision>
    <!-- A fixed timestamp makes the jar reproducible. -->
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <!-- Kafka 3.9 brokers still run on Java 8; 4.0 is the first that needs 17. -->
    <maven.compiler.release>8</maven.compiler.release>
    <maven.compiler.testRelease>17</maven.compiler.testRelease>
    <!-- The jar is compiled against the oldest supported release, and also tested with the releases in the profiles. -->
    <kafka.version>3.9.2</kafka.version>
    <junit.version>5.14.4</junit.version>
    <jqwik.version>1.9.3</jqwik.version>
    <netty.version>4.1.118.Final</netty.version>
    <slf4j.version>1.7.36</slf4j.version>
    <jmx-exporter.version>1.0.1</jmx-exporter.version>
    <strimzi-reporter.version>0.4.0</strimzi-reporter.version>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.apache.kafka</groupId>
      <artifactId>kafka-clients</artifactId>
      <version>${kafka.version}</version>
      <scope>provided</scope>
    </dependency>
    <!-- StandardAuthorizer, which CountingAuthorizer extends. Brokers and controllers provide it. -->
    <dependency>
      <groupId>org.apache.kafka</groupId>
      <artifactId>kafka-metadata</artifactId>
      <version>${kafka.version}</version>
      <scope>provided</scope>
    </dependency>

    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <version>${junit.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>net.jqwik</groupId>
      <artifactId>jqwik</artifactId>
      <version>${jqwik.version}</version>
      <scope>test</scope>
    </dependency>
    <!-- An independent PROXY header encoder. -->
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-codec-haproxy</artifactId>
      <version>${netty.version}</version>
      <scope>test</scope>
    </dependency>
    <!-- Strimzi's metrics reporter. It must precede the JMX exporter, which bundles its own Prometheus classes. -->
    <dependency>
      <groupId>io.strimzi</groupId>
      <artifactId>server-metrics-reporter</artifactId>
      <version>${strimzi-reporter.version}</version>
      <scope>test</scope>
    </dependency>
    <!-- The JMX exporter, which also reads the plugin's MBeans. -->
    <dependency>
      <groupId>io.prometheus.jmx</groupId>
      <artifactId>jmx_prometheus_javaagent</artifactId>
      <version>${jmx-exporter.version}</version>
      <scope>test</scope>
    </dependency>
    <!-- A real broker. -->
    <dependency>
      <groupId>org.apache.kafka</groupId>
      <artifactId>kafka_2.13</artifactId>
      <version>${kafka.version}</version>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>ch.qos.logback</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-simple</artifactId>
      <version>${slf4j.version}</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <profiles>
    <profile>
      <id>kafka-4</id>
      <properties>
        <kafka.version>4.4.0</kafka.version>
      </properties>
    </profile>
    <!-- Between the oldest and the newest release, only the tests that exercise Kafka's own classes. -->
    <profile>
      <id>kafka-4.3</id>
      <properties>
        <kafka.version>4.3.1</kafka.version>
        <test>AuditLogBrokerTest,BrokerTest,ClientsBrokerTest,CountingAuthorizerTest,FeatureTest,MeshPrincipalBuilderTest,ObserverTest,OldProducersBrokerTest,PartitionAclsBrokerTest</test>
      </properties>
    </profile>
  </profiles>

  <build>
    <finalName>sluice-principal</finalName>
    <testOutputDirectory>${project.build.directory}/test-classes-${kafka.version}</testOutputDirectory>
    <resources>
      <resource>
        <directory>${project.basedir}/..</directory>
        <includes>
          <include>LICENSE</include>
        </includes>
        <targetPath>META-INF</targetPath>
      </resource>
    </resources>
    <plugins>
      <plugin>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>3.6.3</version>
        <executions>
          <execution>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <requireJavaVersion>
                  <version>[17,)</version>
                </requireJavaVersion>
                <requireMavenVersion>
                  <version>[3.6.3,)</version>
                </requireMavenVersion>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-resources-plugin</artifactId>
        <version>3.4.0</version>
      </plugin>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <version>3.14.1</version>
        <configuration>
          <compilerArgs>
            <arg>-Xlint:all,-options,-processing,-classfile</arg>
            <arg>-Werror</arg>
          </compilerArgs>
          <showWarnings>true</showWarnings>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <version>3.5.6</version>
        <configuration>
          <reportsDirectory>${project.build.directory}/surefire-reports-${kafka.version}</reportsDirectory>
          <includes>
            <include>**/*Test.java</include>
            <include>**/*Properties.java</include>
          </includes>
          <!-- TestCa calls the JDK's keytool. -->
          <argLine>--add-exports java.base/sun.security.tools.keytool=ALL-UNNAMED</argLine>
          <trimStackTrace>false</trimStackTrace>
          <redirectTestOutputToFile>true</redirectTestOutputToFile>
          <systemPropertyVariables>
            <sluice.test.kafka>${kafka.version}</sluice.test.kafka>
            <jqwik.database>${project.build.directory}/jqwik-${kafka.version}</jqwik.database>
          </systemPropertyVariables>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <version>3.4.2</version>
        <configuration>
          <!-- Otherwise Maven reuses the jar of another revision that has the same classes. -->
          <forceCreation>true</forceCreation>
          <archive>
            <addMavenDescriptor>false</addMavenDescriptor>
            <manifest>
              <!-- Omit the Maven version, for reproducibility. -->
              <addDefaultEntries>false</addDefaultEntries>
            </manifest>
            <manifestEntries>
              <Automatic-Module-Name>dev.sluice.kafka</Automatic-Module-Name>
              <Implementation-Title>sluice-principal</Implementation-Title>
              <Implementation-Version>${revision}</Implementation-Version>
            </manifestEntries>
          </archive>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
