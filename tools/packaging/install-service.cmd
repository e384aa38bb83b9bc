@echo off
rem Installs the server in this directory as the service "tsdb", with a virtual account, and starts it. Run as administrator.
rem Settings and data are in %ProgramData%\TsdbServer. To uninstall, run "sc stop tsdb" and "sc delete tsdb"; settings and data are kept.
setlocal
set "directory=%ProgramData%\TsdbServer"

sc create tsdb binPath= "\"%~dp0Tsdb.Server.exe\" --config tsdb.json" start= auto obj= "NT SERVICE\tsdb" DisplayName= TsdbServer
if errorlevel 1 exit /b 1
sc description tsdb "A time series database: Influx line protocol in, PromQL out."
sc failure tsdb reset= 86400 actions= restart/5000/restart/5000/restart/60000

rem Restrict access to SYSTEM, administrators and the service account.
if not exist "%directory%" mkdir "%directory%"
icacls "%directory%" /inheritance:r /grant:r "*S-1-5-18:(OI)(CI)F" "*S-1-5-32-544:(OI)(CI)F" "NT SERVICE\tsdb:(OI)(CI)M"
if errorlevel 1 exit /b 1
if not exist "%directory%\tsdb.json" echo { "Tsdb": { } }> "%directory%\tsdb.json"

sc start tsdb
