using Kv.Node.Platform;
using Xunit;

namespace Kv.Node.Tests.Platform;

public sealed class RuntimeVariablesTests
{
    [Theory]
    [InlineData("DOTNET_GCHeapHardLimit=0xC800000", "DOTNET_GCHeapHardLimit=C800000")]
    [InlineData("DOTNET_GCHeapHardLimitPercent= 0X4b\r", "DOTNET_GCHeapHardLimitPercent=4b")]
    [InlineData("COMPlus_gcServer=1", "DOTNET_gcServer=1")]
    [InlineData("COMPlus_gcServer=", "")]
    [InlineData("COMPlus_gcServer=1;DOTNET_gcServer=", "DOTNET_gcServer=1")]
    [InlineData("COMPlus_PROCESSOR_COUNT=12", "DOTNET_PROCESSOR_COUNT=12")]
    [InlineData("COMPlus_DbgMiniDumpType=1", "DOTNET_DbgMiniDumpType=1")]
    [InlineData("DOTNET_DbgEnableMiniDump=0", "")]
    [InlineData("DOTNET_DbgEnableMiniDump=1", "DOTNET_DbgMiniDumpType=4")]
    [InlineData("DOTNET_DbgEnableMiniDump=1;DOTNET_DbgMiniDumpType=4", "")]
    [InlineData("DOTNET_DbgEnableMiniDump=1;COMPlus_DbgMiniDumpType=1", "DOTNET_DbgMiniDumpType=4", 1)]
    [InlineData("COMPlus_DbgEnableMiniDump=1", "DOTNET_DbgEnableMiniDump=1;DOTNET_DbgMiniDumpType=4")]
    [InlineData(
        "DOTNET_DbgEnableMiniDump=1;DOTNET_EnableCrashReport=1",
        "DOTNET_DbgMiniDumpType=4;DOTNET_EnableCrashReport=0",
        1)]
    [InlineData("DOTNET_GCName=clrgc.so", "")]
    [InlineData("COMPlus_GCHeapAffinitizeRanges=1-3", "DOTNET_GCHeapAffinitizeRanges=1-3")]
    [InlineData("COMPlus_gcServer=1;DOTNET_gcServer=0", "")]
    [InlineData("DOTNET_GCHeapHardLimit=C800000", "")]
    [InlineData("DOTNET_GCHeapHardLimit=256M", "DOTNET_GCHeapHardLimit=256", 1)]
    [InlineData("DOTNET_TieredPGO=0x0;ETCD_NAME=0x1", "")]
    public void Variables_are_corrected_in_one_step(string environment, string expected, int warnings = 0)
    {
        var variables = environment.Split(';')
            .Select(variable => variable.Split('='))
            .ToDictionary(parts => parts[0], parts => parts[1]);
        List<string> warned = [];

        var changes = RuntimeVariables.Corrections(variables.Keys, variables.GetValueOrDefault, warned.Add);

        Assert.Equal(expected, string.Join(';', changes.Select(one => $"{one.Key}={one.Value}")));
        changes.ToList().ForEach(one => variables[one.Key] = one.Value);
        Assert.Empty(RuntimeVariables.Corrections(variables.Keys, variables.GetValueOrDefault, warned.Add));
        Assert.Equal(warnings, warned.Count);
    }
}
