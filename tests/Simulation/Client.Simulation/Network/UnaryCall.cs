namespace Kv.ClientSimulation;

/// <summary>A request with one response. The member may apply it after the client has given up.</summary>
/// <param name="knownCluster">The newest cluster that had served the client when the attempt began.</param>
internal sealed class UnaryCall(Link link, object request, Attempt attempt, ulong knownCluster)
    : Exchange(link, request, attempt)
{
    private readonly TaskCompletionSource<Response> _done = new();
    private readonly object _request = request;

    public Task<Response> Result => _done.Task;

    protected override void Serve()
    {
        if (Check() is { } refusal)
        {
            Refuse(refusal);
            return;
        }

        if (Api.NeedsQuorum(_request) && !Server.ReachesQuorum)
        {
            Server.OnChange(() => RunAtServer(Serve));
            return;
        }

        ClusterChoice.CheckRequest(Client, _request, Server.Cluster, knownCluster);
        try
        {
            var response = World.Api.Serve(Server, _request);
            World.Loop.Trace?.Invoke($"{this} served: {Describe.Response(response)}");
            if (ErrorAfterEffect() is { } error)
            {
                Refuse(error);
                return;
            }

            Respond(() => Succeed(response));
        }
        catch (RefusalException error)
        {
            Refuse(error);
        }
    }

    protected override void Report(Exception problem) => _done.SetException(problem);

    private RefusalException? Check()
    {
        if (World.Api.CheckHeaders(Server, Attempt) is { } refusal)
        {
            return refusal;
        }

        var isAnonymous = _request is ProbeRequest or LoginRequest or AuthStatusRequest;
        if (!isAnonymous && !World.Api.AcceptsToken(Server, Attempt))
        {
            Client.RefusedTokens++;
            return RefusalException.InvalidToken;
        }

        return _request is PutRequest && HasServerError() ? RefusalException.Overloaded : null;
    }

    private RefusalException? ErrorAfterEffect()
    {
        if (_request is not IWrite || !HasServerError())
        {
            return null;
        }

        var mayBeLarge = _request is PutRequest;
        return mayBeLarge && World.Chance.Percent(50) ? RefusalException.TooLarge : RefusalException.TimedOut;
    }

    private bool HasServerError() => World.HasFaults && World.Chance.Percent(World.Setup.ErrorPercent);

    private void Refuse(RefusalException refusal) => Respond(() => Fail(refusal.At(Link.Member.Address)));

    private void Respond(Action receive)
    {
        if (!HasEnded && Client.Wire.Carry(this, isResponse: true) is { } latency)
        {
            World.Loop.After(latency, () =>
            {
                Link.NoteBytes();
                receive();
            });
        }
    }

    private void Succeed(Response response)
    {
        if (End())
        {
            World.Loop.Trace?.Invoke($"{this} succeeded");
            Client.Runtime.Post(() =>
            {
                ClusterChoice.NoteResponse(Client, response.Header);
                _done.SetResult(response);
            });
        }
    }
}
