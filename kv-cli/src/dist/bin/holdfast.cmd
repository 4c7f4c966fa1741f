@echo off
rem Runs Holdfast on Java 17 or newer. HOLDFAST_JAVA_OPTS supplies additional JVM options.
setlocal
set "JAVA=java"
if defined JAVA_HOME set "JAVA=%JAVA_HOME%\bin\java"
set "G1=-XX:+UseG1GC"
set "SERIAL=-XX:+UseSerialGC"
rem The JVM refuses two collectors, so the user's choice replaces ours.
for %%o in (%HOLDFAST_JAVA_OPTS% %JAVA_TOOL_OPTIONS% %JDK_JAVA_OPTIONS%) do for %%c in (Serial Parallel G1 Z Shenandoah) do (
  if "%%~o"=="-XX:+Use%%cGC" set "G1=%%~o" & set "SERIAL=%%~o"
)
set "C2=-XX:Tier4InvocationThreshold=500 -XX:Tier4MinInvocationThreshold=60 -XX:Tier4CompileThreshold=1500 -XX:Tier3InvokeNotifyFreqLog=7"
set "HOLDFAST_SERVER_JVM=-XX:MaxInlineLevel=4 -XX:FreqInlineSize=60 -XX:InlineSmallCode=500 %C2% %G1% -Xms36m -Dio.netty.leakDetection.level=disabled"
set "HOLDFAST_JVM=%SERIAL% -Xmx256m -XX:TieredStopAtLevel=1"
if "%~1"=="server" set "HOLDFAST_JVM=%HOLDFAST_SERVER_JVM%"
if "%~1"=="recover" set "HOLDFAST_JVM=%HOLDFAST_SERVER_JVM%"
if "%~1"=="bench" set "HOLDFAST_JVM=%G1% -Xms1g -Xmx1g"
"%JAVA%" %HOLDFAST_JVM% %HOLDFAST_JAVA_OPTS% -cp "%~dp0..\lib\*" io.holdfast.cli.Holdfast %*
exit /b %ERRORLEVEL%
