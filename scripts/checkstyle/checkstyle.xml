<?xml version="1.0"?>
<!DOCTYPE module PUBLIC "-//Checkstyle//DTD Checkstyle Configuration 1.3//EN" "https://checkstyle.org/dtds/configuration_1_3.dtd">
<!-- The style rules that scripts/test enforces for the sources of all modules. -->
<module name="Checker">
  <module name="FileTabCharacter"/>
  <module name="LineLength">
    <property name="max" value="130"/>
  </module>
  <module name="RegexpSingleline">
    <property name="format" value="\s$"/>
    <property name="message" value="Trailing whitespace."/>
  </module>
  <module name="RegexpMultiline">
    <property name="id" value="EmptyErrorHandler"/>
    <property name="format"
      value="(\b(e|ex|error|exception|cause|failure|throwable)\)?|[eE]rrorHandler(\(|( \w+)? = )\(?\w+\)?)\s*->\s*\{\s*\}"/>
    <property name="message" value="Empty error handler: report the error, or use Loggers.debugHandler."/>
  </module>
  <module name="SuppressionSingleFilter">
    <property name="id" value="EmptyErrorHandler"/>
    <property name="files" value="/src/test/"/>
  </module>
  <module name="SuppressionSingleFilter">
    <property name="id" value="StandardError"/>
    <property name="files" value="/src/test/|/io/belay/(cli|bench|crash|simulator)/|(Main|MavenDownload)\.java$"/>
  </module>
  <module name="TreeWalker">
    <module name="RegexpSinglelineJava">
      <property name="id" value="StandardError"/>
      <property name="format" value="System\.err\b|printStackTrace"/>
      <property name="ignoreComments" value="true"/>
      <property name="message" value="A library must not print to standard error: use Loggers.of."/>
    </module>
    <module name="AvoidStarImport"/>
    <module name="RedundantImport"/>
    <module name="UnusedImports"/>
    <module name="NeedBraces"/>
    <module name="FinalParameters"/>
    <module name="FinalLocalVariable">
      <property name="validateEnhancedForLoopVariable" value="true"/>
    </module>
  </module>
</module>
