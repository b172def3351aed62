# Sourced by scripts that build Kv.
# Without this, the SDK needs the ICU libraries.
export DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=1
# The compilers do not run long enough to gain from optimizing themselves.
export DOTNET_TieredPGO=0 DOTNET_TC_CallCountThreshold=3E8 DOTNET_EnableWriteXorExecute=0
# Concurrent steps would overwrite each other's progress displays, and each would set up a new SDK.
export MSBUILDTERMINALLOGGER=off DOTNET_NOLOGO=1 DOTNET_GENERATE_ASPNET_CERTIFICATE=false
