using System.Diagnostics;
using Kv.Node.Hosting;
using Kv.Node.Options;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Xunit;

namespace Kv.Node.Tests.Http;

public sealed class ClientLimitsTests
{
    /// <summary>Kestrel adds the timeout in ticks to the uptime of the machine. A sum above the maximum would expire
    /// immediately.</summary>
    [Fact]
    public void An_idle_connection_is_kept_for_years_and_not_for_ever()
    {
        var limits = new KestrelServerLimits();
        ClientApi.SetLimits(limits, new NodeOptions { GrpcKeepAliveInterval = TimeSpan.Zero });
        Assert.InRange(limits.KeepAliveTimeout.TotalSeconds, TimeSpan.FromDays(5 * 365).TotalSeconds, long.MaxValue / 2 / Stopwatch.Frequency);
    }
}
