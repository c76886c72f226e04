@rem build.ps1, also where the execution policy refuses scripts, as it does by default.
@powershell -NoProfile -ExecutionPolicy Bypass -File "%~dp0build.ps1" %*
