# build.ps1 -Command build [-Arguments "--endpoints=..."]: the targets of the Makefile, for PowerShell.
# On Windows, make runs inside WSL. There, build produces bin\etcd-monitor.exe, which does not need WSL, and run and benchmark start it.
# build.cmd starts it where the execution policy refuses scripts.
# It is tested with PowerShell 7 on Linux and a stand-in for wsl. It has not been run on Windows.
[CmdletBinding()] # rejects surplus arguments, which a plain script ignores
param(
    [ValidateSet('help', 'deps', 'build', 'build-all', 'build-taskmaster', 'test', 'test-all', 'coverage', 'lint', 'fmt', 'run', 'demo', 'benchmark', 'package', 'dist', 'clean')]
    [string]$Command = 'help',
    # For run, demo and benchmark: the flags of the program, with double quotes around values that contain spaces.
    [string]$Arguments = '',
    # The WSL distribution to build in. WSL's default is usually Ubuntu, which lacks some of the packages.
    [string]$Distribution = 'Debian'
)
$ErrorActionPreference = 'Stop'
$target = $Command.ToLowerInvariant()
if ($Arguments -and $target -notin 'run', 'demo', 'benchmark') {
    throw "-Arguments applies only to run, demo and benchmark, not to $target."
}

# PowerShell 5 runs on Windows only, and has no $IsWindows.
$onWindows = $PSVersionTable.PSVersion.Major -lt 6 -or $IsWindows
if ($onWindows -and -not (Get-Command wsl -ErrorAction SilentlyContinue)) {
    throw 'WSL is missing: run "wsl --install -d Debian" as administrator, then try again.'
}

# Runs a Linux command in the folder of this script.
function Invoke-Linux([string[]]$Words) {
    # Before version 7.3, PowerShell does not escape the quotes in the arguments of a program.
    if (-not $PSNativeCommandArgumentPassing -or $PSNativeCommandArgumentPassing -eq 'Legacy') {
        $Words = $Words -replace '(\\*)"', '$1$1\"'
    }
    if ($onWindows) {
        # --exec: no shell in between that would split the arguments.
        & wsl --distribution $Distribution --cd $PSScriptRoot --exec @Words
        return
    }
    $program, [string[]]$rest = $Words
    Push-Location -LiteralPath $PSScriptRoot
    try { & $program @rest } finally { Pop-Location }
}

# A new distribution does not have make, which is one of the packages that this command installs.
if ($target -eq 'deps') {
    Invoke-Linux './scripts/install-deps.sh', '--all'
    exit $LASTEXITCODE
}
$found = Invoke-Linux 'sh', '-c', 'command -v make || echo missing'
if ($LASTEXITCODE -ne 0) {
    throw "Cannot run a Linux command: $found`nIf WSL has no distribution named $Distribution, run ""wsl --install -d Debian"", or name your Debian with -Distribution."
}
if ($found -eq 'missing') {
    throw 'make is missing: run this script with "-Command deps" first.'
}

if ($onWindows -and $target -in 'build', 'run', 'benchmark') {
    Invoke-Linux 'make', 'build-windows'
    if ($LASTEXITCODE -ne 0 -or $target -eq 'build') { exit $LASTEXITCODE }
    # The program splits its command line itself, so PowerShell must not interpret it.
    $process = [Diagnostics.Process]::Start([Diagnostics.ProcessStartInfo]@{
        FileName = Join-Path $PSScriptRoot 'bin/etcd-monitor.exe'
        Arguments = if ($target -eq 'benchmark') { "bench $Arguments" } else { $Arguments }
        WorkingDirectory = $PSScriptRoot
        UseShellExecute = $false
    })
    $process.WaitForExit()
    exit $process.ExitCode
}

$words = 'make', $target
# make would expand a single $.
if ($Arguments) { $words += 'ARGS=' + $Arguments.Replace('$', '$$') }
Invoke-Linux $words
exit $LASTEXITCODE
