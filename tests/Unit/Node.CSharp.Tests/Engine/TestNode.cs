using Kv.Node.Diagnostics;
using Kv.Node.Engine;
using Kv.Node.Options;
using Kv.Node.Platform;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Kv.Node.Tests.Engine;

/// <summary>The context of engine components that are tested one by one. A fatal error fails the test.</summary>
internal static class TestNode
{
    public static NodeContext Context(NodeOptions? options = null, TimeProvider? clock = null) => new(
        MemberId: 1, ClusterId: 1, options ?? new NodeOptions(), HostServices.OfProcess with { Clock = clock ?? TimeProvider.System }, new NodeMetrics(),
        NullLogger.Instance, fault => Assert.Fail(fault.ToString()), CancellationToken.None);
}
