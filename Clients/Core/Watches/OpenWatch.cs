using Kv.Client.Core.Calls;
using Kv.Client.Core.Host;
using Kv.Client.Core.Members;
using Kv.Client.Core.Messages;

namespace Kv.Client.Core.Watches;

/// <summary>One stream of a watch. It ends when the client leaves its member.</summary>
internal sealed class OpenWatch : IDisposable
{
    private readonly IWatchCall _call;
    private readonly Session _session;
    private readonly bool _canLogIn;

    private OpenWatch(ClusterClient client, WatchCreateRequest request, Member member, Attempt attempt)
    {
        (Member, _session, _canLogIn) = (member, attempt.Session, client.Options.LogsIn);
        _call = member.Link.Watch(request, attempt with { Timeout = Durations.Forever, Stop = member.Left });
        Reading = ReadAsync();
    }

    public Member Member { get; }

    /// <summary>The next response. The task fails with an <see cref="AttemptException"/> at the end of the
    /// stream.</summary>
    public Task<WatchResponse> Reading { get; private set; }

    /// <summary>Returns a stream whose first response has arrived, and creates or refuses the
    /// watch.</summary>
    public static Task<OpenWatch> OpenAsync(ClusterClient client, WatchCreateRequest request, Call call)
    {
        return client.RunAsync(
            AttemptAsync, new(IsRepeatable: true) { NeedsLeader = true, Request = request }, call);

        async Task<OpenWatch> AttemptAsync(Member member, Attempt attempt)
        {
            var stream = new OpenWatch(client, request, member, attempt);
            try
            {
                var limit = new Deadline(client.Runtime, attempt.Timeout);
                await member.WaitAsync(stream.Reading, limit, attempt.Stop).ConfigureAwait(false);
                return stream;
            }
            catch
            {
                stream.Dispose();
                throw;
            }
        }
    }

    /// <summary>Returns the reason why the server has canceled a watch.</summary>
    public static AttemptException RefusalOf(WatchResponse response, string endpoint)
    {
        var reason = response.CancelReason;
        var code = reason.Contains("permission denied") ? RpcCode.PermissionDenied : RpcCode.InvalidArgument;
        return new(AttemptFault.Refused, code, endpoint, $"the server canceled the watch: {reason}")
        {
            Detail = reason,
        };
    }

    public void ReadNext() => Reading = ReadAsync();

    public void RequestProgress() => _call.RequestProgress();

    public void Dispose()
    {
        _call.Dispose();
        Reading.Observed();
    }

    private async Task<WatchResponse> ReadAsync()
    {
        try
        {
            var response = await _call.ReadAsync().ConfigureAwait(false);
            // The server reports an expired token inside the stream.
            if (_canLogIn && response.Canceled
                && RefusalOf(response, Member.Address) is { NeedsLogin: true } refusal)
            {
                Member.Login.Reject(_session);
                throw refusal;
            }

            return response;
        }
        catch (OperationCanceledException problem)
        {
            throw Member.StoppedResponding(problem);
        }
    }
}
