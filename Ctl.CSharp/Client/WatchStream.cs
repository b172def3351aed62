using System.Runtime.CompilerServices;
using Grpc.Core;
using Kv.Node.Protos;

namespace Kv.Ctl.Client;

/// <summary>A watch that outlives its connection: it resumes after the last event, on another member if necessary.</summary>
internal sealed class WatchStream(Connection connection, WatchCreateRequest request)
{
    private readonly TaskCompletionSource _created = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private AsyncDuplexStreamingCall<WatchRequest, WatchResponse>? _call;
    private int _logins;

    /// <summary>Returns the responses with events, progress, or the reason why the server canceled the watch.</summary>
    /// <exception cref="CtlException">The first connection failed.</exception>
    public async IAsyncEnumerable<WatchResponse> ReadAsync([EnumeratorCancellation] CancellationToken stop = default)
    {
        var wasCreated = false;
        while (true)
        {
            using var call = new Node.Protos.Watch.WatchClient(connection.Invoker).Watch(connection.Streaming(stop, needsLeader: true));
            await Connection.SendAsync(call, new WatchRequest { CreateRequest = request });
            _call = call;
            while (await NextAsync(call, wasCreated, stop) is { } response)
            {
                if (response.Canceled)
                {
                    yield return response;
                    yield break;
                }

                wasCreated |= response.Created;
                if (response.Events.Count > 0)
                {
                    request.StartRevision = response.Events[^1].Kv.ModRevision + 1;
                }
                else if (request.StartRevision <= response.Header.Revision && (response.Created ? request.StartRevision == 0 : response.WatchId >= 0))
                {
                    // A new watch starts after this revision, and a progress notification promises all events up to it.
                    request.StartRevision = response.Header.Revision + 1;
                }

                if (response.Created)
                {
                    _logins = 0;
                    _created.TrySetResult();
                }
                else
                {
                    yield return response;
                }
            }

            await Task.Delay(Retry.Pause, stop);
        }
    }

    /// <summary>Asks the server for a progress notification.</summary>
    public async Task RequestProgressAsync()
    {
        await _created.Task;
        await Connection.SendAsync(_call!, new WatchRequest { ProgressRequest = new WatchProgressRequest() });
    }

    /// <summary>Returns the next response; null if the watch needs a new stream.</summary>
    private async Task<WatchResponse?> NextAsync(
        AsyncDuplexStreamingCall<WatchRequest, WatchResponse> call, bool wasCreated, CancellationToken stop)
    {
        try
        {
            // The server refuses a token either in a response or with the status of the stream.
            var response = await call.ResponseStream.MoveNext(stop) ? call.ResponseStream.Current : null;
            return response is { Canceled: true } && await TryLogInAsync(response.CancelReason, stop) ? null : response;
        }
        catch (RpcException problem)
        {
            stop.ThrowIfCancellationRequested();
            return (wasCreated && Retry.IsTemporary(problem)) || await TryLogInAsync(problem.Status.Detail, stop)
                ? null
                : throw await connection.ExplainAsync(problem);
        }
    }

    /// <summary>Logs in if that can resolve the error, and returns whether to try again.</summary>
    private async Task<bool> TryLogInAsync(string error, CancellationToken stop)
    {
        if (_logins == Connection.LoginsMax || !connection.NeedsLogin(error))
        {
            return false;
        }

        try
        {
            await connection.LogInAsync().WaitAsync(stop);
            _logins++;
        }
        catch (CtlException problem) when (Retry.IsTemporary(problem))
        {
            // The next stream is refused as well, which leads to another login.
        }

        return true;
    }
}
