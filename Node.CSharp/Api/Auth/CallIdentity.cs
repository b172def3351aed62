using Google.Protobuf;
using Kv.Core.Auth;
using Kv.Node.Api.Identity;
using Kv.Node.Platform;
using Kv.Node.Protocol;

namespace Kv.Node.Api.Auth;

/// <summary>Identifies the caller of an RPC. Streams identify the caller again for each request, because a token may expire while
/// the stream is open.</summary>
internal sealed class CallIdentity
{
    private readonly RpcGate? _gate;
    private readonly CallOrigin _origin;
    private readonly Action<IMessage, EtcdException?>? _log;

    public CallIdentity(RpcGate gate, CallOrigin origin, Action<IMessage, EtcdException?>? log) =>
        (_gate, _origin, _log) = (gate, origin with { Login = new() }, log);

    private CallIdentity()
    {
    }

    /// <summary>This member, for calls whose caller has already been checked.</summary>
    public static CallIdentity Node { get; } = new();

    /// <inheritdoc cref="CallToken.Recipient"/>
    public IRecipient? Recipient => _origin.Recipient;

    /// <summary>True for an identity token. Streams outlive the expiry of other tokens, as in etcd.</summary>
    public bool EndsWithLogin => _gate is not null && IdentityLogins.IsLogin(_origin.Token);

    /// <inheritdoc cref="CallOrigin.WantsFrequentProgress"/>
    public bool WantsFrequentProgress => _gate is not null && _origin.WantsFrequentProgress;

    /// <summary>Returns the caller, which is anonymous while authentication is disabled.</summary>
    /// <exception cref="EtcdException">The credentials are invalid.</exception>
    public ValueTask<Caller> IdentifyAsync(CancellationToken token) =>
        _gate is null ? new(Caller.Node) : _gate.IdentifyAsync(_origin, token);

    /// <inheritdoc cref="StreamLogin.FindEnd"/>
    public EtcdException? FindEndOfLogin() => _gate is null ? null : _origin.Login!.FindEnd(_gate.Auth);

    /// <summary>Logs one request of a stream.</summary>
    /// <param name="refusal">The reason for refusing the request; null if it was accepted.</param>
    public void Log(IMessage request, EtcdException? refusal = null) => _log?.Invoke(request, refusal);

    /// <summary>Checks a permission of the caller. If users change during the check, it runs again.</summary>
    /// <exception cref="EtcdException">The credentials are invalid, or access is denied.</exception>
    public async ValueTask DemandAsync(Func<Caller, ValueTask> check, CancellationToken token)
    {
        if (_gate is null)
        {
            await check(Caller.Node);
            return;
        }

        await _gate.ServeAsync(
            _origin,
            AccessRule.Content,
            async caller =>
            {
                await check(caller);
                return true;
            },
            token);
    }
}
