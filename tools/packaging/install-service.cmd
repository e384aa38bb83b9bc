@echo off
rem Makes the server in this folder the service "tsdb", with an account of its own, and starts it. To be run as administrator.
rem Settings and data are in %ProgramData%\TsdbServer. "sc stop tsdb" and "sc delete tsdb" undo it, and keep both.
setlocal
set "folder=%ProgramData%\TsdbServer"

sc create tsdb binPath= "\"%~dp0Tsdb.Server.exe\" --config tsdb.json" start= auto obj= "NT SERVICE\tsdb" DisplayName= TsdbServer
if errorlevel 1 exit /b 1
sc description tsdb "A time series database: Influx line protocol in, PromQL out."
sc failure tsdb reset= 86400 actions= restart/5000/restart/5000/restart/60000

rem For the system, administrators and the service alone.
if not exist "%folder%" mkdir "%folder%"
icacls "%folder%" /inheritance:r /grant:r "*S-1-5-18:(OI)(CI)F" "*S-1-5-32-544:(OI)(CI)F" "NT SERVICE\tsdb:(OI)(CI)M"
if errorlevel 1 exit /b 1
if not exist "%folder%\tsdb.json" echo { "Tsdb": { } }> "%folder%\tsdb.json"

sc start tsdb
