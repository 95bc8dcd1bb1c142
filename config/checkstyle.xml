<?xml version="1.0"?>
<!DOCTYPE module PUBLIC "-//Checkstyle//DTD Checkstyle Configuration 1.3//EN" "https://checkstyle.org/dtds/configuration_1_3.dtd">
<!-- Only what the formatter and the compiler cannot check: sizes, documentation of what is public, messages of asserted exceptions. -->
<module name="Checker">
  <property name="severity" value="error"/>
  <property name="fileExtensions" value="java"/>
  <module name="SuppressionSingleFilter">
    <property name="files" value="[\\/]src[\\/]test[\\/]"/>
    <property name="checks" value="MissingJavadoc"/>
  </module>
  <module name="FileLength"><property name="max" value="400"/></module>
  <module name="RegexpMultiline">
    <property name="id" value="ThrownByWithoutMessage"/>
    <property name="matchAcrossLines" value="true"/>
    <property name="format" value="assertThatThrownBy\((?:(?!hasMessage)[^;])*;"/>
    <property name="message" value="Assert the message of the exception, not only its type"/>
  </module>
  <module name="TreeWalker">
    <module name="AvoidStarImport"/>
    <module name="IllegalImport">
      <property name="illegalClasses" value="java.util.Random"/>
    </module>
    <module name="MethodLength"><property name="max" value="40"/><property name="countEmpty" value="false"/></module>
    <!-- Methods only: a record that mirrors a section of the recipe may have as many components as the section has keys. -->
    <module name="ParameterNumber"><property name="max" value="6"/><property name="tokens" value="METHOD_DEF"/><property name="ignoreOverriddenMethods" value="true"/></module>
    <!-- A component's @Doc describes it, so it needs Javadoc only for what that leaves out. -->
    <module name="MissingJavadocType"><property name="scope" value="public"/><property name="skipAnnotations" value="Doc"/></module>
    <module name="MissingJavadocMethod">
      <property name="scope" value="public"/>
      <property name="tokens" value="METHOD_DEF"/>
      <property name="allowedAnnotations" value="Override,Test"/>
    </module>
    <module name="NonEmptyAtclauseDescription"/>
    <module name="OneTopLevelClass"/>
  </module>
</module>
