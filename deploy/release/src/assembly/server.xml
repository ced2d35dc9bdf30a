<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0">
    <id>server</id>
    <formats>
        <format>tar.gz</format>
    </formats>
    <baseDirectory>ratis-kv-${project.version}</baseDirectory>
    <componentDescriptors><componentDescriptor>programs.xml</componentDescriptor></componentDescriptors>
</assembly>
