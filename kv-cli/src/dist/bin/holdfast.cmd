@echo off
rem Runs Holdfast on Java 17 or newer. HOLDFAST_JAVA_OPTS supplies additional JVM options.
setlocal
set "JAVA=java"
if defined JAVA_HOME set "JAVA=%JAVA_HOME%\bin\java"
set "HOLDFAST_SERVER_JVM=-XX:MaxInlineLevel=4 -XX:FreqInlineSize=60 -XX:InlineSmallCode=500 -XX:+UseG1GC -Xms36m"
set "HOLDFAST_JVM=-XX:+UseSerialGC -Xmx256m -XX:TieredStopAtLevel=1"
if "%~1"=="server" set "HOLDFAST_JVM=%HOLDFAST_SERVER_JVM%"
if "%~1"=="recover" set "HOLDFAST_JVM=%HOLDFAST_SERVER_JVM%"
if "%~1"=="bench" set "HOLDFAST_JVM=-XX:+UseG1GC -Xms1g -Xmx1g"
"%JAVA%" %HOLDFAST_JVM% %HOLDFAST_JAVA_OPTS% -cp "%~dp0..\lib\*" io.holdfast.cli.Holdfast %*
exit /b %ERRORLEVEL%
