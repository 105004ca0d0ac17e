<?xml version="1.0" encoding="UTF-8"?>
<!-- OpenTelemetry's agent for Java. Shop.java knows nothing of it. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>sluice.tests</groupId>
  <artifactId>interop-telemetry</artifactId>
  <version>1</version>
  <packaging>pom</packaging>
  <dependencies>
    <dependency>
      <groupId>io.opentelemetry.javaagent</groupId>
      <artifactId>opentelemetry-javaagent</artifactId>
      <version>${agent.version}</version>
    </dependency>
  </dependencies>
</project>
