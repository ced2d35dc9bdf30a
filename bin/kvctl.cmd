@echo off
rem Runs kvctl from this checkout on Windows, building it first if necessary, or if KVCTL_REBUILD is set.
setlocal EnableExtensions DisableDelayedExpansion
set "_checkout=%~dp0.."
if not defined KVCTL_REBUILD if exist "%_checkout%\cli\target\kvctl.classpath" goto run

>&2 echo building kvctl, which takes a minute or more
pushd "%_checkout%"
rem The launcher uses all jars in these directories, so none of an earlier build may remain.
del /q cli\target\kvctl.classpath cli\target\*.jar cli\target\lib\*.jar >nul 2>&1
call .\mvnw.cmd -B -q -Dquick -pl cli -am package <nul >&2
set "_status=%ERRORLEVEL%"
popd
if not "%_status%"=="0" exit /b 6

:run
rem Without "call", which would expand the arguments a second time.
"%_checkout%\deploy\release\src\dist\bin\kvctl.cmd" %*
