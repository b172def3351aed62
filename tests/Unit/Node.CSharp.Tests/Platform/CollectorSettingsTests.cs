using Kv.Node.Platform;
using Xunit;

namespace Kv.Node.Tests.Platform;

public sealed class CollectorSettingsTests
{
    [Theory]
    [InlineData("DOTNET_GCHeapHardLimit=0xC800000", "DOTNET_GCHeapHardLimit=C800000")]
    [InlineData("DOTNET_GCHeapHardLimitPercent= 0X4b\r", "DOTNET_GCHeapHardLimitPercent=4b")]
    [InlineData("COMPlus_gcServer=1", "DOTNET_gcServer=1")]
    [InlineData("COMPlus_gcServer=", "DOTNET_gcServer=")]
    [InlineData("COMPlus_GCHeapAffinitizeRanges=1-3", "DOTNET_GCHeapAffinitizeRanges=1-3")]
    [InlineData("COMPlus_gcServer=1;DOTNET_gcServer=0", "")]
    [InlineData("DOTNET_GCHeapHardLimit=C800000", "")]
    [InlineData("DOTNET_GCHeapHardLimit=0x0x1", "")]
    [InlineData("DOTNET_TieredPGO=0x0;ETCD_NAME=0x1", "")]
    public void Variables_are_corrected_in_one_step(string environment, string expected)
    {
        var variables = environment.Split(';')
            .Select(variable => variable.Split('='))
            .ToDictionary(parts => parts[0], parts => parts[1]);

        var corrections = CollectorSettings.Corrections(variables.Keys, variables.GetValueOrDefault).ToList();

        Assert.Equal(expected, string.Join(';', corrections.Select(one => $"{one.Name}={one.Value}")));
        corrections.ForEach(one => variables[one.Name] = one.Value);
        Assert.Empty(CollectorSettings.Corrections(variables.Keys, variables.GetValueOrDefault));
    }
}
