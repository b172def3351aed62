using System.Globalization;
using Kv.Common.Options;
using Kv.Node.Diagnostics;
using Kv.Node.Options;

namespace Kv.Node.Peers.Discovery;

/// <summary>Discovers the initial cluster through a v2 or v3 registry: reads the cluster size, registers this member
/// and waits for the others. The first members to register form the cluster.</summary>
/// <param name="timeLimit">How long to retry while the registry does not respond.</param>
internal sealed class RegistryDiscovery(IRegistry registry, TimeSpan timeLimit, TimeProvider clock, ILogger logger)
{
    private static readonly TimeSpan DelayMin = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan DelayMax = TimeSpan.FromSeconds(30);

    /// <summary>A registration stays in the registry, so repeating the start cannot correct it.</summary>
    public const string NewToken = "registrations cannot be changed, so start all members with a new token";

    /// <summary>Registers this member and waits until the cluster is complete.</summary>
    /// <param name="memberId">This member's id in hexadecimal.</param>
    /// <returns>All members, including this one.</returns>
    /// <exception cref="DiscoveryException">The token is unknown, the size is invalid, the cluster is full, a
    /// registration is malformed, or the registry does not respond.</exception>
    public async Task<IReadOnlyList<InitialMember>> FindAsync(string memberId, InitialMember self, CancellationToken token)
    {
        var size = await SizeAsync(token);
        var earlier = await MembersAsync(token);
        CheckPlace(earlier, size, memberId, isRegistered: false);
        CheckName(earlier, memberId, self.Name);
        await RetryAsync<object?>(
            async limit =>
            {
                await registry.RegisterAsync(memberId, UrlList.ShowCluster([self]), limit);
                return null;
            },
            token);
        var known = 0;
        while (true)
        {
            var found = await RetryAsync(registry.ReadMembersAsync, token);
            var members = found.Members.OrderBy(member => member.Order).ToArray();
            CheckPlace(members, size, memberId, isRegistered: true);
            if (members.Length >= size)
            {
                return Parse(members[..size], self);
            }

            if (members.Length == known)
            {
                // The wait returned without a change, because not every registry supports waiting.
                await Task.Delay(DelayMin, clock, token);
            }

            known = members.Length;
            logger.DiscoveryWaiting(registry.Name, size - members.Length, size, string.Join(", ", members.Select(m => m.Value)));
            await RetryAsync<object?>(
                async limit =>
                {
                    await registry.WaitAsync(found.Revision, limit);
                    return null;
                },
                token);
        }
    }

    private async Task<int> SizeAsync(CancellationToken token)
    {
        var text = await RetryAsync(registry.ReadSizeAsync, token)
            ?? throw new DiscoveryException(
                $"size key not found: {registry.Name} is not a valid token (unknown or expired)");
        return int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var size) && size > 0
            ? size
            : throw new DiscoveryException(
                $"size value is bad: {registry.Name} has a size of \"{text.ReplaceLineEndings(" ")}\"; expected a number of members");
    }

    private async Task<Registration[]> MembersAsync(CancellationToken token) =>
        [.. (await RetryAsync(registry.ReadMembersAsync, token)).Members.OrderBy(member => member.Order)];

    private void CheckPlace(Registration[] members, int size, string memberId, bool isRegistered)
    {
        var place = Array.FindIndex(members, member => member.MemberId == memberId);
        if (place >= size || (place < 0 && members.Length >= size))
        {
            throw new DiscoveryException(
                $"cluster is full: the {size} members of {registry.Name} are "
                + string.Join(", ", members.Take(size).Select(m => m.Value))
                + "; to join a running cluster, use \"kvctl member add\" and --initial-cluster-state=existing"
                + $"; if one of them is left from a failed start: {NewToken}");
        }

        if (place < 0 && isRegistered)
        {
            throw new DiscoveryException($"the registration of this member in {registry.Name} has disappeared");
        }
    }

    /// <summary>Runs before the registration, which would spoil the token.</summary>
    private void CheckName(Registration[] members, string memberId, string name)
    {
        var namesake = Array.Find(
            members, member => member.Value.StartsWith($"{name}=", StringComparison.Ordinal));
        if (namesake is not null && Array.TrueForAll(members, member => member.MemberId != memberId))
        {
            throw new DiscoveryException(
                $"found duplicate name in {registry.Name}: {namesake.Value} is already registered; give this "
                + $"member another --name. If that is an earlier address of this member: {NewToken}");
        }
    }

    private IReadOnlyList<InitialMember> Parse(Registration[] members, InitialMember self)
    {
        IReadOnlyList<InitialMember> cluster;
        try
        {
            cluster = UrlList.ParseCluster(string.Join(',', members.Select(member => member.Value.Replace('&', ','))));
        }
        catch (FormatException problem)
        {
            throw new DiscoveryException(
                $"{registry.Name} contains an invalid registration: {problem.Message}; {NewToken}");
        }

        return cluster.Count == members.Length
            ? cluster
            : throw new DiscoveryException(
                $"found duplicate name in {registry.Name} (every member, such as \"{self.Name}\", needs a unique --name): "
                + $"{string.Join(", ", members.Select(member => member.Value))}; {NewToken}");
    }

    private async Task<T> RetryAsync<T>(Func<CancellationToken, Task<T>> ask, CancellationToken token)
    {
        var started = clock.GetTimestamp();
        for (var delay = DelayMin; ; delay = delay * 2 < DelayMax ? delay * 2 : DelayMax)
        {
            try
            {
                return await ask(token);
            }
            catch (RegistryUnavailableException problem)
            {
                if (clock.GetElapsedTime(started) + delay > timeLimit)
                {
                    throw new DiscoveryException(
                        $"too many retries: {registry.Name} does not respond ({problem.Message}); --discovery-patience is "
                        + GoDuration.Show(timeLimit));
                }

                logger.DiscoveryRetrying(registry.Name, problem.Message, (long)delay.TotalSeconds);
                await Task.Delay(delay, clock, token);
            }
        }
    }
}
