# Download the setup and run it without questions, always for the same folder.
$ErrorActionPreference = 'Stop'
$package = @{
  packageName    = 'paddock'
  fileType       = 'exe'
  url64bit       = '@URL@/paddock-@VERSION@-win64-setup.exe'
  checksum64     = '@SETUP_SHA256@'
  checksumType64 = 'sha256'
  silentArgs     = "/S /D=$env:ProgramW6432\Paddock"
  validExitCodes = @(0)
}
Install-ChocolateyPackage @package
