using Etcdserverpb;

namespace Differential.Play;

/// <summary>A running JSON watch.</summary>
internal sealed class JsonLines(string side, HttpResponseMessage response, Stream body) : IDisposable
{
    private static readonly TimeSpan TimeLimit = TimeSpan.FromMinutes(2);

    private readonly StreamReader _lines = new(body);

    /// <summary>Reads the next line.</summary>
    /// <exception cref="DifferenceException">There is no other line.</exception>
    public async Task<Answer> NextAsync()
    {
        using var limit = new CancellationTokenSource(TimeLimit);
        try
        {
            var line = await _lines.ReadLineAsync(limit.Token)
                ?? throw new DifferenceException($"{side} ended a JSON watch");
            return JsonAnswer.ReadLine(line, WatchResponse.Descriptor);
        }
        catch (OperationCanceledException)
        {
            throw new DifferenceException($"{side} sent nothing on a JSON watch");
        }
    }

    public void Dispose()
    {
        _lines.Dispose();
        response.Dispose();
    }
}
