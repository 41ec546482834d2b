# Run the uninstaller of the folder of chocolateyinstall.ps1 to its end; configuration and data stay.
$ErrorActionPreference = 'Stop'
$key = Get-UninstallRegistryKey -SoftwareName 'Paddock*' |
  Where-Object { $_.InstallLocation -eq "$env:ProgramW6432\Paddock" } | Select-Object -First 1
if ($key) {
  Uninstall-ChocolateyPackage -PackageName 'paddock' -FileType 'exe' -File ($key.UninstallString -replace '"', '') `
    -SilentArgs "/S _?=$($key.InstallLocation)" -ValidExitCodes @(0)
  Remove-Item (Join-Path $key.InstallLocation 'uninstall.exe') -ErrorAction SilentlyContinue
}
