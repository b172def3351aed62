using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using Kv.Node.Diagnostics;
using Kv.Node.Hosting;
using Xunit;

namespace Kv.Node.Tests.Bootstrap;

/// <summary>Tests the warm-up calls that a node makes during its start.</summary>
public sealed class WarmUpTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Calls_of_each_usual_kind_succeed(bool usesEpoll)
    {
        var metrics = new NodeMetrics();
        var stopped = await WarmUp.RunAsync(metrics, usesEpoll).WaitAsync(Eventually.Patience);
        await stopped.WaitAsync(Eventually.Patience);
        // Put and Range are also called over JSON.
        (string, string, int)[] expected =
        [
            ("Compact", "OK", 1), ("LeaseGrant", "OK", 1), ("MemberUpdate", "OK", 1), ("Put", "OK", 35), ("Range", "OK", 2), ("Txn", "OK", 2),
            ("Watch", "Canceled", 1),
        ];
        // A call detects with a short delay that its connection was closed.
        await Eventually.Holds(async () => expected.SequenceEqual(await EndedAsync(metrics)), "each call has ended as it should");
    }

    /// <summary>The method, status and number of completed calls.</summary>
    private static async Task<IEnumerable<(string Method, string Status, int Calls)>> EndedAsync(NodeMetrics metrics)
    {
        using var text = new MemoryStream();
        await metrics.ExportAsync(text, CancellationToken.None);
        return Regex.Matches(
                Encoding.UTF8.GetString(text.ToArray()), "^grpc_server_handled_total{grpc_code=\"(.*?)\",grpc_method=\"(.*?)\",.*} ([1-9].*)$", RegexOptions.Multiline)
            .Select(call => (call.Groups[2].Value, call.Groups[1].Value, int.Parse(call.Groups[3].Value, CultureInfo.InvariantCulture)))
            .Order();
    }
}
