using System.Net;
using System.Net.Sockets;

namespace Kv.Common.Peers.Discovery;

/// <summary>Looks up SRV records, also in the search domains of this machine.</summary>
internal static class SrvLookup
{
    /// <summary>Returns the records of the first full name that has any, in the order of their targets.</summary>
    /// <param name="name">The name, such as _etcd-client._tcp.example.com.</param>
    /// <param name="problems">Receives the reason for each name without records.</param>
    public static async Task<SrvRecord[]> SearchAsync(
        string name, List<string> problems, CancellationToken token)
    {
        foreach (var full in ResolverConfiguration.NamesFor(name))
        {
            if (await QueryAsync(full, problems, token) is { Length: > 0 } records)
            {
                return records;
            }
        }

        return [];
    }

    private static async Task<SrvRecord[]> QueryAsync(
        string name, List<string> problems, CancellationToken token)
    {
        try
        {
            var answer = await Dns.ResolveSrvAsync(name, token);
            if (answer.ResponseCode != DnsResponseCode.NoError)
            {
                problems.Add($"{name}: the name server answers {answer.ResponseCode}");
            }

            var byTarget = answer.Records.OrderBy(record => record.Target, StringComparer.Ordinal);
            return [.. byTarget.ThenBy(record => record.Port)];
        }
        catch (Exception problem) when (problem is not OperationCanceledException)
        {
            var cause = problem is SocketException or TimeoutException
                ? "no name server of this machine answers on port 53, which needs both UDP and TCP: "
                : "";
            problems.Add($"{name}: {cause}{problem.Message.ReplaceLineEndings(" ")}");
            return [];
        }
    }
}
