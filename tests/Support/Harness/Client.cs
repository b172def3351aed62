using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Core.Interceptors;
using Grpc.Net.Client;
using Grpc.Net.Client.Balancer;
using Grpc.Net.Client.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace Harness;

/// <summary>A plain gRPC client with the message types of the dotnet-etcd package.</summary>
internal sealed class Client : IDisposable
{
    /// <summary>Server errors for an unknown token. Each member has its own tokens and forgets them when it restarts. Older
    /// releases refuse a watch with a permission error instead.</summary>
    private static readonly string[] TokenErrors =
        ["etcdserver: invalid auth token", "etcdserver: revision of auth store is old", "etcdserver: permission denied"];

    private readonly GrpcChannel _channel;
    private readonly Lock _lock = new();
    private CallInvoker _calls;
    private AuthenticateRequest? _user;
    private Task _login = Task.CompletedTask;

    public Client(string url, HttpMessageHandler? handler = null)
        : this(GrpcChannel.ForAddress(url, Settings(handler)))
    {
    }

    /// <summary>A client of a cluster. Each call goes to the next available member, as with etcd's own clients.</summary>
    public Client(IEnumerable<string> urls)
        : this(GrpcChannel.ForAddress("static:///", Settings(urls)))
    {
    }

    private Client(GrpcChannel channel) => (_channel, _calls) = (channel, channel.CreateCallInvoker());

    public KV.KVClient Kv => new(_calls);

    public Lease.LeaseClient Lease => new(_calls);

    public Watch.WatchClient Watch => new(_calls);

    public Maintenance.MaintenanceClient Maintenance => new(_calls);

    public Cluster.ClusterClient Cluster => new(_calls);

    public Auth.AuthClient Auth => new(_calls);

    public V3Lockpb.Lock.LockClient Locks => new(_calls);

    /// <summary>Logs in; all later calls use this user.</summary>
    public async Task LogInAsync(string name, string password)
    {
        var user = new AuthenticateRequest { Name = name, Password = password };
        var token = (await new Auth.AuthClient(_channel).AuthenticateAsync(user, deadline: DateTime.UtcNow.AddSeconds(5))).Token;
        (_user, _calls) = (user, _channel.Intercept(headers =>
        {
            headers.Add("token", token);
            return headers;
        }));
    }

    /// <summary>Logs in again if a call failed because of its token.</summary>
    public async Task RenewLoginAsync(Exception failure)
    {
        if (_user is { } user && failure is RpcException { Status.Detail: var reason }
            && Array.Exists(TokenErrors, error => reason.Contains(error, StringComparison.Ordinal)))
        {
            lock (_lock)
            {
                _login = _login.IsCompleted ? LogInAsync(user.Name, user.Password) : _login;
            }

            // If this fails, the next call also fails and logs in again.
            await ((Task)_login).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Reads all keys with a prefix and their values from this member.</summary>
    public async Task<Dictionary<string, string>> ReadAllAsync(string prefix, bool serializable = true)
    {
        var found = new Dictionary<string, string>();
        var start = ByteString.CopyFromUtf8(prefix);
        var end = ByteString.CopyFromUtf8(prefix[..^1] + (char)(prefix[^1] + 1));
        while (true)
        {
            var page = await Kv.RangeAsync(new RangeRequest
            {
                Key = start,
                RangeEnd = end,
                Limit = 10_000,
                Serializable = serializable,
            });
            foreach (var row in page.Kvs)
            {
                found[row.Key.ToStringUtf8()] = row.Value.ToStringUtf8();
            }

            if (!page.More)
            {
                return found;
            }

            start = ByteString.CopyFrom([.. page.Kvs[^1].Key, 0]);
        }
    }

    /// <summary>Finds the keys of acknowledged writes that are missing on this member or have other values.</summary>
    public async Task<string[]> FindLostAsync(IReadOnlyDictionary<string, string> acknowledged)
    {
        var found = new Dictionary<string, string>();
        foreach (var prefix in acknowledged.Keys.Select(k => k[..(k.IndexOf('/', StringComparison.Ordinal) + 1)]).Distinct())
        {
            foreach (var (key, value) in await ReadAllAsync(prefix))
            {
                found[key] = value;
            }
        }

        return [.. acknowledged.Where(write => found.GetValueOrDefault(write.Key) != write.Value).Select(write => write.Key)];
    }

    /// <summary>The newest revision that this member has applied.</summary>
    public async Task<long> RevisionAsync() =>
        (await Maintenance.StatusAsync(new StatusRequest())).Header.Revision;

    /// <summary>True if this member is the leader.</summary>
    public async Task<bool> LeadsAsync()
    {
        var status = await Maintenance.StatusAsync(new StatusRequest());
        return status.Leader == status.Header.MemberId;
    }

    /// <summary>etcd's hash of the key space at the newest revision, and that revision.</summary>
    public async Task<(uint Hash, long Revision, long Compacted)> HashAsync(long revision = 0)
    {
        var hash = await Maintenance.HashKVAsync(new HashKVRequest { Revision = revision });
        return (hash.Hash, hash.Header.Revision, hash.CompactRevision);
    }

    public void Dispose() => _channel.Dispose();

    private static GrpcChannelOptions Settings(HttpMessageHandler? handler = null) => new()
    {
        HttpHandler = handler,
        DisposeHttpClient = true,
        MaxReceiveMessageSize = null,

        // Reconnect quickly to a member that was down.
        InitialReconnectBackoff = TimeSpan.FromMilliseconds(100),
        MaxReconnectBackoff = TimeSpan.FromMilliseconds(500),
    };

    private static GrpcChannelOptions Settings(IEnumerable<string> urls)
    {
        var addresses = urls.Select(url => new Uri(url)).Select(url => new BalancerAddress(url.Host, url.Port)).ToArray();
        var settings = Settings();
        settings.Credentials = ChannelCredentials.Insecure;
        settings.ServiceConfig = new ServiceConfig { LoadBalancingConfigs = { new RoundRobinConfig() } };
        settings.ServiceProvider = new ServiceCollection()
            .AddSingleton<ResolverFactory>(new StaticResolverFactory(_ => addresses)).BuildServiceProvider();
        return settings;
    }
}
