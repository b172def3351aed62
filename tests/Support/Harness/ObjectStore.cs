namespace Harness;

/// <summary>A real server with Amazon's S3 API (SeaweedFS) and one bucket, which keeps its data when it restarts.</summary>
internal sealed class ObjectStore : IDisposable
{
    public const string KeyId = "backupkey";

    public const string Secret = "n0t-to-be-l0gged";

    private const string Bucket = "backups";

    private readonly string _directory;
    private readonly int[] _ports = Ports.Free(8);
    private ServerProcess? _process;

    private ObjectStore(string directory) => _directory = directory;

    /// <summary>The address of a prefix in the bucket.</summary>
    public string Address(string prefix) => $"s3://{Bucket}/{prefix}?endpoint=http://127.0.0.1:{_ports[6]}";

    /// <summary>The variables with which the AWS SDK finds the credentials, and contacts no other server to find them.</summary>
    public static Dictionary<string, string> Credentials(string secret = Secret) => new()
    {
        ["AWS_ACCESS_KEY_ID"] = KeyId,
        ["AWS_SECRET_ACCESS_KEY"] = secret,
        ["AWS_EC2_METADATA_DISABLED"] = "true",
    };

    /// <summary>A launcher with which the SDK neither finds this machine's credentials nor contacts anything but one server.</summary>
    public static string[] Isolated(string home, string url) =>
    [
        "/usr/bin/env",
        .. Environment.GetEnvironmentVariables().Keys.Cast<string>().Where(name => name.StartsWith("AWS_", StringComparison.Ordinal)).Select(name => $"-u{name}"),
        $"HOME={home}", "AWS_EC2_METADATA_DISABLED=true", $"AWS_ENDPOINT_URL={url}",
    ];

    public static async Task<ObjectStore> StartAsync(string directory)
    {
        Directory.CreateDirectory(directory);
        await File.WriteAllTextAsync(Path.Combine(directory, "s3.json"), $$"""
            {"identities":[{"name":"kv","credentials":[{"accessKey":"{{KeyId}}","secretKey":"{{Secret}}"}],"actions":["Admin","Read","Write","List"]}]}
            """);
        var store = new ObjectStore(directory);
        await store.StartAsync();
        return store;
    }

    /// <summary>Starts the server again after <see cref="Kill"/>.</summary>
    public async Task StartAsync()
    {
        _process?.Dispose();
        _process = ServerProcess.Start(Tools.SeaweedFs,
        [
            "-logtostderr", "server", $"-dir={_directory}", "-ip=127.0.0.1", "-ip.bind=127.0.0.1", "-master.telemetry=false",
            $"-master.port={_ports[0]}", $"-master.port.grpc={_ports[1]}", "-master.volumeSizeLimitMB=64",
            $"-volume.port={_ports[2]}", $"-volume.port.grpc={_ports[3]}", "-volume.max=20",
            "-filer", $"-filer.port={_ports[4]}", $"-filer.port.grpc={_ports[5]}",
            "-s3", "-s3.ip.bind=127.0.0.1", $"-s3.port={_ports[6]}", $"-s3.port.grpc={_ports[7]}", "-s3.port.iceberg=0",
            $"-s3.config={_directory}/s3.json",
        ]);
        // After a restart, the bucket already exists.
        await Eventually.Holds(async () => await TryAsync("PUT") | await TryAsync("GET"), "there is a bucket");
    }

    public void Kill() => _process!.Kill();

    public void Dispose() => _process?.Dispose();

    /// <summary>Sends a request for the bucket. Returns true if it succeeds.</summary>
    private async Task<bool> TryAsync(string method) => (await Command.TryAsync(
        "/usr/bin/curl", "-sf", "-X", method, "--aws-sigv4", "aws:amz:us-east-1:s3", "--user", $"{KeyId}:{Secret}",
        $"http://127.0.0.1:{_ports[6]}/{Bucket}")).ExitCode == 0;
}
