<!-- What all archives contain. -->
<component xmlns="http://maven.apache.org/ASSEMBLY-COMPONENT/2.2.0">
    <fileSets>
        <fileSet>
            <directory>${release.root}</directory>
            <outputDirectory>.</outputDirectory>
            <excludes><exclude>bin/**</exclude><exclude>deploy/roll-out</exclude><exclude>maven/**</exclude></excludes>
            <fileMode>0644</fileMode>
            <directoryMode>0755</directoryMode>
        </fileSet>
        <fileSet>
            <directory>${release.root}</directory>
            <outputDirectory>.</outputDirectory>
            <includes><include>bin/**</include><include>deploy/roll-out</include></includes>
            <fileMode>0755</fileMode>
            <directoryMode>0755</directoryMode>
        </fileSet>
    </fileSets>
</component>
