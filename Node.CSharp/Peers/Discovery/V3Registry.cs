using Google.Protobuf;
using Kv.Client;
using Kv.Client.Transport;
using Kv.Common.Protos;
using Kv.Node.Options;

namespace Kv.Node.Peers.Discovery;

/// <summary>A registry for the v3 discovery protocol: the keys of one token in a running cluster.</summary>
/// <exception cref="OptionsException">An endpoint or a certificate file is invalid.</exception>
internal sealed class V3Registry(DiscoveryOptions options) : IRegistry
{
    private readonly Connection _connection = Connect(options);

    public string Name => $"token {options.Token} at {string.Join(", ", options.Endpoints)}";

    public async Task<string?> ReadSizeAsync(CancellationToken token)
    {
        var answer = await AskAsync(_connection.ReadAsync(Rpc.Range, new RangeRequest { Key = Bytes("/_config/size") }, stop: token));
        return answer.Kvs.Count == 0 ? null : answer.Kvs[0].Value.ToStringUtf8();
    }

    public async Task<(IReadOnlyList<Registration> Members, ulong Revision)> ReadMembersAsync(CancellationToken token)
    {
        var request = new RangeRequest { Key = Bytes("/members/"), RangeEnd = Bytes("/members0") };
        var answer = await AskAsync(_connection.ReadAsync(Rpc.Range, request, stop: token));
        var members = answer.Kvs.Select(row => new Registration(
            row.Key.ToStringUtf8().Split('/')[^1], row.Value.ToStringUtf8(), (ulong)row.CreateRevision));
        return ([.. members], (ulong)answer.Header.Revision);
    }

    public Task RegisterAsync(string memberId, string value, CancellationToken token)
    {
        // Only register if absent, because a second registration would lose the position of the first one.
        var key = Bytes($"/members/{memberId}");
        var request = new TxnRequest
        {
            Compare =
            {
                new Compare { Key = key, Target = Compare.Types.CompareTarget.Create, CreateRevision = 0 },
            },
            Success = { new RequestOp { RequestPut = new PutRequest { Key = key, Value = ByteString.CopyFromUtf8(value) } } },
        };
        return AskAsync(_connection.WriteAsync(Rpc.Txn, request, stop: token));
    }

    public async Task WaitAsync(ulong revision, CancellationToken token)
    {
        var request = Client.Core.Keys.KeyRanges.OfPrefix(Bytes("/members/").ToByteArray())
            .ToWatch((long)revision + 1);
        // The caller limits the retries.
        using var watch = new Client.Core.Watches.WatchStream(_connection.Core, request, token)
        {
            OutageLimit = TimeSpan.Zero,
        };
        await AskAsync(watch.NextAsync());
    }

    public void Dispose() => _connection.Dispose();

    private static Connection Connect(DiscoveryOptions options)
    {
        var (user, password) = options.Password.Length == 0 && options.User.Split(':', 2) is [var name, var given]
            ? (name, given)
            : (options.User, options.Password);
        var scheme = options is { InsecureTransport: true, CaFile: "", CertFile: "" } ? "http://" : "https://";
        try
        {
            // Unlike for kvctl, the default port is that of the scheme.
            var urls = options.Endpoints.Select(text => new Uri(text.Contains("://", StringComparison.Ordinal) ? text : scheme + text));
            return new Connection(new ClientSettings
            {
                Endpoints = [.. urls.Select(url => $"{url.Scheme}://{url.Host}:{url.Port}")],
                MayMixTls = true,
                AuthorityFile = options.CaFile,
                CertificateFile = options.CertFile,
                KeyFile = options.KeyFile,
                IsUnchecked = options.InsecureSkipTlsVerify,
                User = user,
                Password = password,
                DialTimeout = options.DialTimeout,
                CommandTimeout = options.RequestTimeout,
                KeepAliveTime = options.KeepAliveTime,
                KeepAliveTimeout = options.KeepAliveTimeout,
                IsCommand = true,
                Names = new("--discovery-cacert", "--discovery-cert or --discovery-key", "--discovery-request-timeout"),
            });
        }
        catch (FormatException problem)
        {
            throw new OptionsException(problem.Message);
        }
    }

    private static async Task<T> AskAsync<T>(Task<T> call)
    {
        try
        {
            return await call;
        }
        catch (KvException problem)
        {
            throw new RegistryUnavailableException(problem.Message.ReplaceLineEndings(" "), problem);
        }
    }

    private ByteString Bytes(string path) => ByteString.CopyFromUtf8($"/_etcd/registry/{options.Token}{path}");
}
