// Ends watchers whose user may no longer read their keys, or whose identity token is no longer accepted.
using Kv.Core.Auth;
using Kv.Core.Mvcc;
using Kv.Node.Protocol;

namespace Kv.Node.Api.Watch;

internal sealed partial class WatchStream
{
    /// <summary>How often an idle stream checks its identity token.</summary>
    private static readonly TimeSpan LoginCheckInterval = TimeSpan.FromSeconds(1);

    private readonly bool _endsWithLogin;

    /// <summary>The users and roles with which all watchers were last checked.</summary>
    private AuthState? _checked;

    /// <summary>The stream's user, once it is known.</summary>
    private Caller _reader = Caller.Nobody;

    /// <summary>As in etcd, a refusal is a regular response that contains the text of a gRPC error.</summary>
    private static string ReasonOf(EtcdException refusal) => $"rpc error: code = {refusal.Code} desc = {refusal.Message}";

    private void SetReader(Caller reader)
    {
        _hub.ChangeUser(this, _reader.Name, reader.Name);
        _reader = reader;
    }

    /// <summary>Call this after taking changes and before sending them, so that none is newer than the checked permissions.</summary>
    private ValueTask EndForbiddenAsync(CancellationToken token) =>
        _hub.Newest.Auth is { IsEnabled: true } auth && auth != _checked && _watchers.Count > 0 ? EndForbiddenAsync(auth, token) : default;

    private async ValueTask EndForbiddenAsync(AuthState auth, CancellationToken token)
    {
        _checked = auth;
        try
        {
            // These watchers began before authentication was enabled.
            SetReader(_reader.IsNobody ? await _identity.IdentifyAsync(token) : _reader);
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

    /// <summary>Call this while no changes are taken and unsent.</summary>
    private async ValueTask CheckLoginAsync(CancellationToken token)
    {
        try
        {
            await _identity.IdentifyAsync(token);
        }
        catch (EtcdException refusal)
        {
            // Clients resume with a new token. The last event of an idle watch may have been compacted, so they need its position.
            var (routed, unsent) = AdoptDropped() ? (0, []) : TakeAll();
            if ((unsent.Count == 0 ? routed : _watchers.Count == 1 ? unsent[0].Rows[0].ModRevision - 1 : 0) is > 0 and var position)
            {
                await _writer.WriteProgressAsync(position, NoWatcher, token);
            }

            foreach (var watcher in _watchers.Values.ToArray())
            {
                await EndAsync(watcher, ReasonOf(refusal), token);
            }
        }
    }
}
