# Sourced by scripts that start kvnode, which needs DOTNET_ROOT to find a .NET outside the system's default location.
if [ -z "${DOTNET_ROOT:-}" ] && command -v dotnet >/dev/null; then
  DOTNET_ROOT=$(dotnet --list-runtimes | sed -n '$s|.* \[\(.*\)/shared/.*|\1|p')
  export DOTNET_ROOT
fi
