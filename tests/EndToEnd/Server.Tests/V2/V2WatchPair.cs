using Harness;
using Xunit;
using Xunit.Sdk;

namespace ServerTests.V2;

/// <summary>A watch on both servers, parallel to other requests. Both must receive the same events in the same order.</summary>
internal sealed class V2WatchPair : IDisposable
{
    private static readonly TimeSpan TimeLimit = Eventually.TimeLimit;

    private readonly V2Request _request;
    private readonly HttpResponseMessage _etcd;
    private readonly HttpResponseMessage _kv;

    private V2WatchPair(V2Request request, string path, HttpResponseMessage etcd, HttpResponseMessage kv) =>
        (_request, Path, _etcd, _kv) = (request, path, etcd, kv);

    /// <summary>The watched path.</summary>
    public string Path { get; }

    private bool IsStream => _request.Target.Contains("stream=true", StringComparison.Ordinal);

    /// <summary>Starts a watch; both servers send their headers immediately.</summary>
    /// <returns>Null if both refused it in the same way.</returns>
    public static async Task<V2WatchPair?> OpenAsync(V2Pair pair, string path, string fields)
    {
        var request = new V2Request("GET", $"/v2/keys{path}?wait=true{fields}");
        using var timeLimit = new CancellationTokenSource(TimeLimit);
        var etcd = await pair.Etcd.OpenAsync(request, timeLimit.Token);
        var kv = await pair.Kv.OpenAsync(request, timeLimit.Token);
        if (etcd.IsSuccessStatusCode)
        {
            V2Pair.Compare(request, Headers(etcd, ""), Headers(kv, ""));
            return new V2WatchPair(request, path, etcd, kv);
        }

        V2Pair.Compare(
            request,
            Headers(etcd, await etcd.Content.ReadAsStringAsync(timeLimit.Token)),
            Headers(kv, await kv.Content.ReadAsStringAsync(timeLimit.Token)));
        etcd.Dispose();
        kv.Dispose();
        return null;
    }

    /// <summary>Compares the events of both servers up to the one with this value, or only the first event of a long
    /// poll.</summary>
    public async Task CompareAsync(string lastValue)
    {
        var theirs = await ReadAsync(_etcd, lastValue);
        var ours = await ReadAsync(_kv, lastValue);
        if (!theirs.SequenceEqual(ours))
        {
            throw new XunitException(
                $"{_request}\netcd:\n{string.Join('\n', theirs)}\nkv:\n{string.Join('\n', ours)}");
        }
    }

    public void Dispose()
    {
        _etcd.Dispose();
        _kv.Dispose();
    }

    private static V2Answer Headers(HttpResponseMessage response, string body) =>
        new((int)response.StatusCode, V2Http.HeadersOf(response), body);

    private async Task<List<string>> ReadAsync(HttpResponseMessage response, string lastValue)
    {
        using var timeLimit = new CancellationTokenSource(TimeLimit);
        using var reader = new StreamReader(await response.Content.ReadAsStreamAsync(timeLimit.Token));
        var events = new List<string>();
        while (await reader.ReadLineAsync(timeLimit.Token) is { } line)
        {
            var text = V2Neutral.Of(line).Text;
            // etcd reports the deletion of the watched path itself twice to a stream.
            if (events.Count == 0 || events[^1] != text)
            {
                events.Add(text);
            }

            if (IsStream && text.Contains($"\"{lastValue}\"", StringComparison.Ordinal))
            {
                return events;
            }
        }

        Assert.False(IsStream, $"{_request} ended before {lastValue}: {string.Join('\n', events)}");
        return events;
    }
}
