// Ends watchers whose user may no longer read their keys, or whose login has ended.
using Kv.Core.Auth;
using Kv.Core.Mvcc;
using Kv.Node.Protocol;

namespace Kv.Node.Api.Watch;

internal sealed partial class ServerWatchStream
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
    /// <param name="hasUnsent">False if no changes are taken and unsent.</param>
    private ValueTask EndForbiddenAsync(bool hasUnsent, CancellationToken token) =>
        _hub.Newest.Auth is { IsEnabled: true } auth && auth != _checked && _watchers.Count > 0
            ? EndForbiddenAsync(auth, hasUnsent, token)
            : default;

    private async ValueTask EndForbiddenAsync(AuthState auth, bool hasUnsent, CancellationToken token)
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

        if (_watchers.Count > 0 && _identity.FindEndOfLogin() is { } refusal)
        {
            await EndLoginAsync(refusal, hasUnsent, token);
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
            await EndLoginAsync(refusal, hasUnsent: false, token);
        }
    }

    /// <summary>Ends all watchers. Clients resume them with a new token.</summary>
    private async ValueTask EndLoginAsync(EtcdException refusal, bool hasUnsent, CancellationToken token)
    {
        // The last event of an idle watch may have been compacted, so clients need its position.
        if (!hasUnsent && TakePosition() is > 0 and var position)
        {
            await _writer.WriteProgressAsync(position, NoWatcher, token);
        }

        foreach (var watcher in _watchers.Values.ToArray())
        {
            await EndAsync(watcher, ReasonOf(refusal), token);
        }
    }

    /// <summary>Discards the queued changes, and returns the revision up to which all changes have been sent;
    /// 0 if that is unknown.</summary>
    private long TakePosition()
    {
        var (routed, unsent) = AdoptDropped() ? (0, []) : TakeAll();
        if (unsent.Count == 0)
        {
            return routed;
        }

        return _watchers.Count == 1 ? unsent[0].Rows[0].ModRevision - 1 : 0;
    }
}
