<!-- Only Maven Central. By default, Spark also tries spark-packages.org, and fails on a local Maven repository that has
     a module's pom without its jar. -->
<ivysettings>
  <settings defaultResolver="central"/>
  <resolvers>
    <ibiblio name="central" m2compatible="true"/>
  </resolvers>
</ivysettings>
