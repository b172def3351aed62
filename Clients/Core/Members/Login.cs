using Kv.Client.Core.Host;
using Kv.Client.Core.Logins;
using Kv.Client.Core.Messages;
using Kv.Common.Net;

namespace Kv.Client.Core.Members;

/// <summary>The session at one member: the check of its cluster, and the login.</summary>
internal sealed class Login(ClientContext client, Member member)
{
    private readonly object _gate = new();
    private volatile Task<Session>? _session;
    private volatile bool _needsClusterCheck;

    private CoreOptions Options => client.Options;

    /// <summary>Returns the session, after logging in if necessary. Concurrent callers share one
    /// login.</summary>
    public Task<Session> GetAsync(Deadline limit, CancellationToken stop) =>
        _session is { } known && IsCurrent(known) ? known : WaitAsync(limit, stop);

    /// <summary>Makes the next call open a new session. A link calls this when its connection changes. The
    /// next one may lead to another cluster, or to a restored etcd, which does not reject the token but
    /// waits for the log to reach that login.</summary>
    public void Forget()
    {
        lock (_gate)
        {
            _session = _session is { IsCompleted: false } ? _session : null;
        }
    }

    /// <summary>Discards a session that the member has refused, unless another call has already replaced
    /// it.</summary>
    public void Reject(Session? refused)
    {
        lock (_gate)
        {
            if (Options.SharedLogin is { } shared && ReferenceEquals(shared.Session, refused))
            {
                shared.Session = null;
            }

            if (_session is { } known && known.HasSucceeded() && ReferenceEquals(known.Result, refused))
            {
                _session = null;
            }
        }
    }

    /// <summary>Makes the member show its cluster before its next use, also without a profile.</summary>
    public void RequireClusterCheck()
    {
        lock (_gate)
        {
            (_needsClusterCheck, _session) = (true, null);
        }
    }

    private bool IsCurrent(Task<Session> session) =>
        session.HasSucceeded() && session.Result.ClusterId == client.Cluster.ExpectedId;

    private async Task<Session> WaitAsync(Deadline limit, CancellationToken stop)
    {
        while (true)
        {
            Task<Session> opening;
            lock (_gate)
            {
                var isUsable = _session is { } known && (!known.IsCompleted || IsCurrent(known));
                opening = _session = isUsable ? _session! : OpenAsync(member.Left).Observed();
            }

            try
            {
                var session = await member.WaitAsync(opening, limit, stop).ConfigureAwait(false);
                // The client may have learned of a successor during this login.
                if (IsCurrent(opening))
                {
                    return session;
                }
            }
            catch (AttemptException) when (!opening.IsCompleted && Options.Identity?.Problem is { } problem)
            {
                throw new AttemptException(
                    AttemptFault.NoCredentials, RpcCode.Unavailable, member.Address, problem);
            }
        }
    }

    private async Task<Session> OpenAsync(CancellationToken stop)
    {
        var session = new Session(Options.Token, client.Cluster.ExpectedId);
        var attempt = new Attempt(session, Options.SetupTimeout, NeedsLeader: !Options.IsCommand, stop);
        var check = new ClusterCheck(client.Cluster, member);
        var needsCheck = client.Cluster.HasProfile || _needsClusterCheck;
        if (Options.LogsIn)
        {
            if (client.Cluster.HasProfile)
            {
                needsCheck = !await check.TryBeforeLoginAsync(attempt).ConfigureAwait(false);
            }

            session = await FindSharedAsync(attempt).ConfigureAwait(false)
                ?? await LogInAsync(attempt).ConfigureAwait(false);
        }

        try
        {
            if (needsCheck)
            {
                await check.RunAsync(attempt with { Session = session }).ConfigureAwait(false);
                _needsClusterCheck = false;
            }

            return session;
        }
        catch (AttemptException error) when (error.NeedsLogin)
        {
            Reject(session);
            throw;
        }
    }

    private async Task<Session?> FindSharedAsync(Attempt attempt)
    {
        if (Options.SharedLogin is not { } shared)
        {
            return null;
        }

        // A login at a frozen member must not block the others.
        var time = shared.Session is null ? Options.FailoverTimeout : TimeSpan.Zero;
        await client.Runtime.EndsWithinAsync(shared.Running, time, attempt.Stop).ConfigureAwait(false);
        return shared.Session is { } session && session.ClusterId == attempt.Session.ClusterId
            ? session
            : null;
    }

    private Task<Session> LogInAsync(Attempt attempt)
    {
        var running = AuthenticateAsync(attempt);
        Options.SharedLogin?.Running = running;
        return running;
    }

    private async Task<Session> AuthenticateAsync(Attempt attempt)
    {
        var token = "";
        try
        {
            token = await member.Link.LogInAsync(attempt).ConfigureAwait(false);
        }
        catch (AttemptException error) when (error.Has("authentication is not enabled"))
        {
            // Clients get their users before authentication is enabled.
        }
        catch (AttemptException error) when (Options.Identity is not null && error.Has("invalid user ID"))
        {
            var message = $"{error.Detail} ({IdentitySource.Refused})";
            throw new AttemptException(
                AttemptFault.BadCredentials, error.Code, member.Address, message, error);
        }

        return Remember(Options, attempt.Session with { Token = token });
    }

    /// <summary>Makes a new login available to the other members, and to the notes of locks.</summary>
    public static Session Remember(CoreOptions options, Session session)
    {
        if (options.Identity is { IsKerberos: true } identity)
        {
            identity.Account = DomainToken.Parse(session.Token) ?? identity.Account;
        }

        options.SharedLogin?.Session = session;
        return session;
    }
}
