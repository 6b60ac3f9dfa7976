@echo off
rem SPDX-FileCopyrightText: The Roster authors
rem SPDX-License-Identifier: Apache-2.0
rem
rem Starts a server: roster server [OPTIONS]. JAVA_OPTS has options for its JVM.
rem Asks and changes a running server: roster services
rem There are no blocks in parentheses, because a parenthesis in a path or an argument would end them.
setlocal EnableExtensions DisableDelayedExpansion
set "_jar=%~dp0roster-server.jar"
if not exist "%_jar%" set "_jar=%~dp0..\lib\roster-server.jar"

for %%j in (java.exe) do set "_java=%%~$PATH:j"
if not defined JAVA_HOME goto check
set "_java=%JAVA_HOME:"=%\bin\java.exe"

:check
if defined _java if exist "%_java%" goto run
>&2 echo roster: there is no Java (expected: Java 17 or newer; install it, or set JAVA_HOME to it)
exit /b 1

:run
if "%~1"=="server" goto server
set "_help="
if "%~1"=="" set "_help=--help"
"%_java%" -XX:TieredStopAtLevel=1 -XX:-UsePerfData -jar "%_jar%" %_help% %*
exit /b %ERRORLEVEL%

:server
"%_java%" %JAVA_OPTS% -jar "%_jar%" %*
exit /b %ERRORLEVEL%
