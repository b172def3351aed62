using Kv.PowerShell.Local;

namespace PSModule.Tests.Clusters;

public sealed class FreePortsTests
{
    [Fact]
    public void Clusters_that_are_not_started_yet_do_not_share_ports()
    {
        var ports = Enumerable.Range(0, 100).SelectMany(static _ => FreePorts.Choose(10)).ToList();

        Assert.Equal(ports.Count, ports.Distinct().Count());
    }
}
