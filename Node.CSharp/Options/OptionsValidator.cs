using System.Net;
using System.Net.Sockets;

namespace Kv.Node.Options;

/// <summary>Adds defaults that depend on other settings and rejects invalid combinations. These checks do not depend on the
/// data directory: a node with data starts regardless of its <c>--initial-cluster</c> (see <c>ClusterIdentity</c>).</summary>
internal static class OptionsValidator
{
    private const int ElectionTimeoutMsMax = 50_000;

    private const int HeartbeatsPerElectionMin = 5;

    private const int RequestBytesRecommendedMax = 10 * 1024 * 1024;

    /// <summary>Returns the options with all defaults applied.</summary>
    /// <param name="options">The parsed options. An empty data directory or initial cluster means that it was not given.</param>
    /// <param name="given">Names of the settings given by the operator.</param>
    /// <param name="warnings">Receives warnings about settings that are valid but not recommended.</param>
    /// <exception cref="OptionsException">The settings cannot be combined.</exception>
    public static NodeOptions Complete(NodeOptions options, IReadOnlySet<string> given, List<string> warnings)
    {
        options = JoinSettings.Complete(options, given, warnings);
        CheckName(options);
        DiscoveryValidator.Check(options, given, warnings);
        options = options with
        {
            DataDir = options.DataDir.Length > 0 ? options.DataDir : options.Name + ".kv",
            SnapshotCount = options.SnapshotCount > 0 ? options.SnapshotCount : new NodeOptions().SnapshotCount,
            InitialClusterGiven = options.InitialCluster.Count > 0,
            InitialCluster = options.InitialCluster.Count > 0
                ? options.InitialCluster
                : [new InitialMember(options.Name, options.InitialAdvertisePeerUrls)],
        };
        options = options with { IsNameGiven = given.Contains("name") };
        if (options.Discovery.IsConfigured && !options.IsNameGiven)
        {
            // Machines often share one file with these settings, but not their addresses. The data directory
            // keeps its default, so that it is still found after the address has changed.
            options = options with { Name = HostList.NameOf(options.InitialAdvertisePeerUrls[0]) };
        }

        if (options.Audit.File == AuditOptions.Auto)
        {
            var file = Path.Combine(options.DataDir, AuditOptions.AutoName + ".log");
            options = options with { Audit = options.Audit with { File = file } };
        }

        CheckUrls(options, given);
        options = options.WithClusterKey();
        JoinSettings.RequirePeerCertificates(options);
        TlsValidator.Check(options, warnings);
        CheckTimes(options);
        if (JwtOptions.Parse(options.AuthToken) is { } jwt)
        {
            _ = JwtKey.Load(jwt);
        }

        CheckCompaction(options);
        if (options.RecorderBytes is > 0 and < NodeOptions.RecorderBytesMin)
        {
            throw new OptionsException(
                $"--recorder-bytes={options.RecorderBytes} is too small: use at least {NodeOptions.RecorderBytesMin}, or 0 for no recording");
        }

        if (options.EnablePprof)
        {
            warnings.Add("--enable-pprof has no effect: use dotnet-trace with the portable build");
        }

        if (options.EnableLogRotation && !options.LogOutputs.Any(NodeOptions.IsLogFile))
        {
            throw new OptionsException("--enable-log-rotation needs a file in --log-outputs");
        }

        if (!options.ExtensiveMetrics && options.Metrics != NodeOptions.BasicMetrics)
        {
            warnings.Add($"--metrics={options.Metrics} is treated as {NodeOptions.BasicMetrics}; expected basic or extensive");
        }

        if (options.SocketReusePort && !OperatingSystem.IsLinux())
        {
            warnings.Add("--socket-reuse-port has no effect on this system");
        }

        if (options.UnsafeNoFsync)
        {
            warnings.Add("--unsafe-no-fsync: a machine crash can lose acknowledged writes");
        }

        if (options.MaxRequestBytes > RequestBytesRecommendedMax)
        {
            warnings.Add(
                $"--max-request-bytes={options.MaxRequestBytes} is above the recommended {RequestBytesRecommendedMax}");
        }

        return options;
    }

    private static void CheckName(NodeOptions options)
    {
        if (options.Name.AsSpan().IndexOfAny(",=") >= 0 || options.Name.Any(char.IsControl))
        {
            throw new OptionsException(
                $"--name \"{options.Name}\" must not contain a comma, an equals sign or a control character");
        }
    }

    private static void CheckUrls(NodeOptions options, IReadOnlySet<string> given)
    {
        if (given.Contains("listen-client-urls") && !given.Contains("advertise-client-urls") && !options.Joins)
        {
            throw new OptionsException("--advertise-client-urls is required when --listen-client-urls is set explicitly");
        }

        CheckListenUrls("listen-client-urls", options.ListenClientUrls);
        CheckListenUrls("listen-peer-urls", options.ListenPeerUrls);
        CheckListenUrls("listen-metrics-urls", options.ListenMetricsUrls);
        CheckListenUrls("listen-client-http-urls", options.ListenClientHttpUrls);
        CheckDistinct(("listen-client-urls", options.ListenClientUrls), ("listen-client-http-urls", options.ListenClientHttpUrls));
        CheckDistinct(("listen-client-urls", options.ListenClientUrls), ("listen-peer-urls", options.ListenPeerUrls));
        CheckDistinct(("listen-client-urls", options.ListenClientUrls), ("listen-metrics-urls", options.ListenMetricsUrls));
        CheckDistinct(("listen-peer-urls", options.ListenPeerUrls), ("listen-metrics-urls", options.ListenMetricsUrls));
    }

    private static void CheckDistinct((string Flag, IReadOnlyList<Uri> Urls) one, (string Flag, IReadOnlyList<Uri> Urls) other)
    {
        var shared = one.Urls.FirstOrDefault(url => url.Port != 0 && other.Urls.Any(same => AddressOf(same) == AddressOf(url)));
        if (shared is not null)
        {
            throw new OptionsException($"--{one.Flag} and --{other.Flag} both contain {shared.OriginalString}");
        }
    }

    private static string AddressOf(Uri url) => url.IsSocket() ? "file " + SocketUrl.PathOf(url) : url.Authority;

    private static void CheckListenUrls(string flag, IReadOnlyList<Uri> urls)
    {
        foreach (var url in urls)
        {
            if (url.IsSocket())
            {
                CheckSocket(flag, url);
            }
            else if (url.Host != "localhost" && !IPAddress.TryParse(url.Host, out _))
            {
                throw new OptionsException(
                    $"--{flag} has {url.OriginalString}: expected an IP address or localhost to listen on");
            }
        }
    }

    private static void CheckSocket(string flag, Uri url)
    {
        try
        {
            _ = new UnixDomainSocketEndPoint(SocketUrl.PathOf(url));
        }
        catch (Exception problem) when (problem is ArgumentException or PlatformNotSupportedException)
        {
            throw new OptionsException($"--{flag} has {url.OriginalString}: invalid socket path: {problem.Message}");
        }
    }

    private static void CheckTimes(NodeOptions options)
    {
        var heartbeat = (long)options.HeartbeatInterval.TotalMilliseconds;
        var election = (long)options.ElectionTimeout.TotalMilliseconds;
        if (election < HeartbeatsPerElectionMin * heartbeat)
        {
            throw new OptionsException(
                $"--election-timeout[{election}ms] should be at least {HeartbeatsPerElectionMin} times "
                + $"--heartbeat-interval[{heartbeat}ms]");
        }

        if (election > ElectionTimeoutMsMax)
        {
            throw new OptionsException(
                $"--election-timeout[{election}ms] is too long, it may be at most {ElectionTimeoutMsMax}ms");
        }
    }

    private static void CheckCompaction(NodeOptions options)
    {
        try
        {
            _ = options.AutoCompaction.Period;
            _ = options.AutoCompaction.Revisions;
        }
        catch (FormatException problem)
        {
            throw new OptionsException(
                $"invalid value \"{options.AutoCompaction.Retention}\" for --auto-compaction-retention "
                + $"in mode {options.AutoCompaction.Mode}: {problem.Message}");
        }
    }
}
