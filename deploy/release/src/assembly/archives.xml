<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0">
    <id>archives</id>
    <formats>
        <format>tar.gz</format>
        <format>zip</format>
    </formats>
    <baseDirectory>ratis-kv-${project.version}</baseDirectory>
    <componentDescriptors><componentDescriptor>programs.xml</componentDescriptor></componentDescriptors>
    <fileSets>
        <fileSet>
            <directory>${release.root}/maven</directory>
            <outputDirectory>maven</outputDirectory>
            <fileMode>0644</fileMode>
            <directoryMode>0755</directoryMode>
        </fileSet>
    </fileSets>
</assembly>
