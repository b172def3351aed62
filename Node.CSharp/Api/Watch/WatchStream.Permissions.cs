// Ends watchers whose user may no longer read their keys.
using Kv.Core.Auth;
using Kv.Core.Mvcc;
using Kv.Node.Protocol;

namespace Kv.Node.Api.Watch;

internal sealed partial class WatchStream
{
    /// <summary>The users and roles with which all watchers were last checked.</summary>
    private AuthState? _checked;

    /// <summary>The stream's user, once it is known. Its watchers outlive its token.</summary>
    private Caller _reader = Caller.Nobody;

    /// <summary>As in etcd, a refusal is a regular response that contains the text of a gRPC error.</summary>
    private static string ReasonOf(EtcdException refusal) => $"rpc error: code = {refusal.Code} desc = {refusal.Message}";

    /// <summary>Call this after taking changes and before sending them, so that none is newer than the checked permissions.</summary>
    private ValueTask EndForbiddenAsync(CancellationToken token) =>
        _hub.Newest.Auth is { IsEnabled: true } auth && auth != _checked && _watchers.Count > 0 ? EndForbiddenAsync(auth, token) : default;

    private async ValueTask EndForbiddenAsync(AuthState auth, CancellationToken token)
    {
        _checked = auth;
        try
        {
            // These watchers began before authentication was enabled.
            _reader = _reader.IsNobody ? await _identity.IdentifyAsync(token) : _reader;
        }
        catch (EtcdException)
        {
            // The reader stays anonymous, which ends them.
        }

        foreach (var watcher in _watchers.Values.ToArray())
        {
            if (auth.CheckStillReads(_reader, watcher.Range.Start, watcher.Range.RangeEnd) is not StoreError.None and var error)
            {
                await EndAsync(watcher, ReasonOf(StoreErrors.ToException(error)), token);
            }
        }
    }
}
