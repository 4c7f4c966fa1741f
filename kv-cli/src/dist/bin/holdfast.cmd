@echo off
rem Runs Holdfast on Java 25 or newer. HOLDFAST_JAVA_OPTS supplies additional JVM options.
setlocal
set "holdfast_java=java"
if defined JAVA_HOME set "holdfast_java=%JAVA_HOME%\bin\java"
set "holdfast_g1=-XX:+UseG1GC"
set "holdfast_serial=-XX:+UseSerialGC"
rem The JVM refuses two collectors, so the user's choice replaces ours.
for %%o in (%HOLDFAST_JAVA_OPTS% %JAVA_TOOL_OPTIONS% %JDK_JAVA_OPTIONS%) do for %%c in (Serial Parallel G1 Z Shenandoah) do (
  if "%%~o"=="-XX:+Use%%cGC" set "holdfast_g1=%%~o" & set "holdfast_serial=%%~o"
)
set "holdfast_access=--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow"
set "holdfast_c2=-XX:Tier4InvocationThreshold=500 -XX:Tier4MinInvocationThreshold=60 -XX:Tier4CompileThreshold=1500 -XX:Tier3InvokeNotifyFreqLog=7"
set "HOLDFAST_SERVER_JVM=%holdfast_access% -XX:MaxInlineLevel=4 -XX:FreqInlineSize=60 -XX:InlineSmallCode=500 %holdfast_c2% %holdfast_g1% -Xms36m -Dio.netty.leakDetection.level=disabled"
set "HOLDFAST_JVM=%holdfast_access% %holdfast_serial% -Xmx256m -XX:TieredStopAtLevel=1 -Xlog:gc+ergo=off -Xlog:stringdedup=off"
if "%~1"=="server" set "HOLDFAST_JVM=%HOLDFAST_SERVER_JVM%"
if "%~1"=="recover" set "HOLDFAST_JVM=%HOLDFAST_SERVER_JVM%"
if "%~1"=="bench" set "HOLDFAST_JVM=%holdfast_access% %holdfast_g1% -Xms1g -Xmx1g"
"%holdfast_java%" %HOLDFAST_JVM% %HOLDFAST_JAVA_OPTS% -cp "%~dp0..\lib\*" io.holdfast.cli.Holdfast %*
exit /b %ERRORLEVEL%
