@echo off
rem Runs kvctl on Windows. The script kvctl in this directory lists the variables and explains the JVM options.
setlocal EnableExtensions DisableDelayedExpansion

rem In a checkout, bin\kvctl.cmd continues here.
for %%d in ("%~dp0..") do set "_jars=%%~fd\lib"
if exist "%~dp0..\..\assembly\archives.xml" for %%d in ("%~dp0..\..\..\..\..") do set "_jars=%%~fd\cli\target"
if not exist "%_jars%\member.classpath" goto incomplete

set "_java=java.exe"
if not defined JAVA_HOME goto check_java
set "_java=%JAVA_HOME:"=%"
set "_java=%_java%\bin\java.exe"
:check_java
rem Earlier versions than 25 do not have this JVM option.
"%_java%" -Xlog:aot=off -version >nul 2>&1
if errorlevel 1 goto no_java

if not defined HOME set "HOME=%USERPROFILE%"
rem Java receives variables in Unicode, but arguments in the system's code page. kvctl checks that nothing was lost.
set KVCTL_COMMAND_LINE=%*
rem The class path includes the members' logger, which must stay silent.
set "_quiet=-Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider -Dslf4j.internal.verbosity=ERROR"
"%_java%" --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow %_quiet% -Dio.ratiskv.client.internal.netty.machineId=00:00:00:00:00:01 "-Dkvctl.server.classpath=@%_jars%\member.classpath" "-Dkvctl.gateway.classpath=@%_jars%\gateway.classpath" %KVCTL_JAVA_OPTS% -cp "%_jars%\*;%_jars%\lib\*" io.ratiskv.cli.Kvctl %*
exit /b %ERRORLEVEL%

:incomplete
>&2 echo kvctl: "%_jars%" is not complete: unpack the release again
exit /b 6

:no_java
>&2 echo kvctl: there is no Java 25 or newer at "%_java%": install one, or set JAVA_HOME
exit /b 6
