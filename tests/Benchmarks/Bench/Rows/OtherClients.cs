using System.Buffers.Binary;
using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using Bench.Http2;
using Bench.Loads;
using Bench.Servers;
using Google.Protobuf;
using Harness;
using Kv.Common.Protos;

namespace Bench.Rows;

/// <summary>Runs of other programs against a cluster with TLS and a login.</summary>
internal static class OtherClients
{
    private const int Requests = 24_000;
    private const int Commands = 40;

    private static readonly PutRequest Put = new() { Key = Text.Key('h', 0), Value = Text.Value(0) };

    /// <summary>Returns the rate and the servers' CPU microseconds of a put, and the same for a get.</summary>
    public static double[] Grpc(Cluster cluster)
    {
        string[] Flags(string token) => ["-c10", "-m10", "-Hcontent-type: application/grpc", "-Hte: trailers", $"-Htoken: {token}"];
        return [.. H2load(cluster, Paths.Put, Framed(Put), Flags), .. H2load(cluster, Paths.Range, Framed(new RangeRequest { Key = Put.Key }), Flags)];
    }

    /// <summary>Returns the rate and the servers' CPU microseconds of a put over HTTP/1.1.</summary>
    public static double[] Json(Cluster cluster) =>
        H2load(cluster, "/v3/kv/put", Encoding.UTF8.GetBytes(Put.ToString()), token => ["--h1", "-c20", $"-Hauthorization: {token}"]);

    /// <summary>Returns the CPU milliseconds of the system's own command for a put.</summary>
    public static double[] Ctl(Cluster cluster)
    {
        var security = cluster.Security!;
        string[] command = [security.Ctl, .. security.CtlFlags(cluster.Members[0]), "put", "c", "1"];
        if (cluster.Login == Login.Password)
        {
            command = [.. command, $"--user={Security.User}:{Security.Password}"];
        }

        return [CpuMilliseconds(Commands, command)];
    }

    /// <summary>Returns the mean CPU time of a command and its child processes.</summary>
    private static double CpuMilliseconds(int count, string[] command)
    {
        var loop = $"for _ in {{1..{count}}}; do \"$@\" >/dev/null || exit; done";
        var script = $"TIMEFORMAT='%U %S'; {{ time {loop}; }} 2>&1";
        var times = Security.Run("env", ["LC_ALL=C", "bash", "-c", script, "bash", .. command]);
        return 1_000 * Numbers(times).Sum() / count;
    }

    private static double[] H2load(Cluster cluster, string path, byte[] body, Func<string, string[]> flags)
    {
        var file = Path.Combine(cluster.Folder, "request");
        File.WriteAllBytes(file, body);
        var (revision, reports) = (RevisionOf(cluster), Array.Empty<string>());
        var run = Run.Of(cluster, samples => reports = Task.WhenAll(cluster.Members.Select(member => Command.RunAsync(
            "h2load", [$"-n{Requests / cluster.Members.Count}", "-d", file, .. flags(((SecureEndPoint)member.Client).Token!), $"https://{member.Client}{path}"]))).Result);
        // h2load ignores gRPC's status.
        var isServed = path == Paths.Range
            ? reports.Sum(report => Numbers(Regex.Match(report, @"\((\d+)\) data").Groups[1].Value)[0]) > Requests * Text.ValueBytes
            : RevisionOf(cluster) - revision == Requests;
        return isServed ? [Requests / run.Seconds, run.CpuTime.TotalMicroseconds / Requests] : throw new InvalidDataException($"requests of h2load failed:\n{reports[0]}");
    }

    private static long RevisionOf(Cluster cluster)
    {
        using var poller = new Poller();
        return BlockingCall.Ask(poller, poller.Connect(cluster.Members[0].Client), Paths.Range, new RangeRequest { Key = Put.Key }, RangeResponse.Parser).Header.Revision;
    }

    private static byte[] Framed(IMessage message)
    {
        byte[] framed = [0, 0, 0, 0, 0, .. message.ToByteArray()];
        BinaryPrimitives.WriteInt32BigEndian(framed.AsSpan(1), message.CalculateSize());
        return framed;
    }

    private static double[] Numbers(string text) => [.. text.Split(' ').Select(number => double.Parse(number, CultureInfo.InvariantCulture))];
}
