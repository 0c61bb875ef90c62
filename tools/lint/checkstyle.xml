<?xml version="1.0"?>
<!DOCTYPE module PUBLIC
    "-//Checkstyle//DTD Checkstyle Configuration 1.3//EN"
    "https://checkstyle.org/dtds/configuration_1_3.dtd">
<!--
  The few rules that neither the compiler nor byte code can hold. The format is Spotless' business, defects are Error
  Prone's; a rule of taste does not belong here.
-->
<module name="Checker">
  <property name="charset" value="UTF-8"/>
  <property name="severity" value="error"/>

  <!-- Every package says what it owns. -->
  <module name="JavadocPackage"/>

  <!-- The disk of a simulated node is made of parts of the engines, whose package says this in its own module. -->
  <module name="SuppressionSingleFilter">
    <property name="checks" value="JavadocPackage"/>
    <property name="files" value="[\\/]testing[\\/]src[\\/]main[\\/]java[\\/]io[\\/]kringle[\\/]storage[\\/]"/>
  </module>

  <!-- Likewise for the fixture that reaches into a running node. -->
  <module name="SuppressionSingleFilter">
    <property name="checks" value="JavadocPackage"/>
    <property name="files" value="[\\/]fixtures[\\/]src[\\/]main[\\/]java[\\/]io[\\/]kringle[\\/]node[\\/]"/>
  </module>

  <!-- Locks are for the edges: nothing else in the protocol modules is shared between threads. -->
  <module name="SuppressionSingleFilter">
    <property name="checks" value="IllegalToken"/>
    <property name="files" value="^(?!.*[\\/](ring|routing|replication|occ-store|pubsub|calls|tasks|leases|storage)[\\/]src[\\/]main[\\/]java[\\/]).*$"/>
  </module>
  <module name="SuppressionSingleFilter">
    <property name="checks" value="IllegalToken"/>
    <property name="files" value="[\\/]io[\\/]kringle[\\/](ring[\\/]tcp|ring[\\/]disk|storage|\w+[\\/](runtime|http))[\\/]"/>
  </module>

  <module name="TreeWalker">
    <!-- Every public type says what it is for. -->
    <module name="MissingJavadocType">
      <property name="scope" value="public"/>
    </module>
    <module name="IllegalToken">
      <property name="tokens" value="LITERAL_SYNCHRONIZED"/>
      <message key="illegal.token" value="A protocol runs on one thread and locks nothing."/>
    </module>
  </module>
</module>
