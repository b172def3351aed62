using System.Globalization;
using Harness;

namespace Torture.Hosts;

/// <summary>Drops packets to hosts, by nftables rules in each host's network namespace.</summary>
internal sealed class PacketFilter(TestHosts hosts, string directory) : IDisposable
{
    private readonly SemaphoreSlim _turn = new(1);
    private readonly List<(int Host, string Rule)> _rules = [];

    /// <summary>Drops all packets from one host to another.</summary>
    public Task BlockAsync(int from, int to) => AddAsync(to, $"ip saddr {TestHosts.AddressOf(from)} drop");

    /// <summary>Stops dropping these packets.</summary>
    public Task UnblockAsync(int from, int to) => RemoveAsync(to, $"ip saddr {TestHosts.AddressOf(from)} drop");

    /// <summary>Drops a percentage of the packets to a host.</summary>
    public Task LoseAsync(int host, int percent) => AddAsync(host, Loss(percent));

    /// <summary>Stops dropping these packets.</summary>
    public Task StopLosingAsync(int host, int percent) => RemoveAsync(host, Loss(percent));

    public void Dispose() => _turn.Dispose();

    private static string Loss(int percent) => string.Create(CultureInfo.InvariantCulture, $"numgen random mod 100 < {percent} drop");

    private Task AddAsync(int host, string rule) => ChangeAsync(host, () => _rules.Add((host, rule)));

    private Task RemoveAsync(int host, string rule) => ChangeAsync(host, () => _rules.Remove((host, rule)));

    private async Task ChangeAsync(int host, Action change)
    {
        await _turn.WaitAsync();
        try
        {
            change();
            var file = Path.Combine(directory, $"filter-{host}.nft");
            await File.WriteAllTextAsync(file, $$"""
                table inet torture
                delete table inet torture
                table inet torture {
                  chain input {
                    type filter hook input priority 0;
                    {{string.Join("\n    ", _rules.Where(rule => rule.Host == host).Select(rule => rule.Rule))}}
                  }
                }

                """);
            var result = await hosts.TryAsync(host, "/usr/sbin/nft", "-f", file);
            if (result.ExitCode != 0)
            {
                throw new InvalidOperationException($"nft: {result.Error}");
            }
        }
        finally
        {
            _turn.Release();
        }
    }
}
