using Google.Protobuf;
using Kv.Common.Protos;
using Kv.Core.Auth;
using Kv.Core.Secrets;
using Kv.Common.Protos.Secrets;
using Kv.Simulation.Checkers;
using Kv.Simulation.Cluster;
using Kv.Simulation.Time;
using SecretReader = Kv.Core.Secrets.SecretReader;

namespace Kv.Simulation.Workload;

/// <summary>Rotates, reads and clears its own secrets through any member, and sometimes replaces the data
/// key or purges the files of a member. Several such clients start together, so members also create the first
/// key at the same time.</summary>
internal sealed class SecretUser(World world, History history, int number) : Client(world, history, number)
{
    /// <summary>The revision of the last acknowledged put of each key.</summary>
    private readonly Dictionary<ByteString, long> _written = [];

    private int _count;

    private SecretSafety Safety => World.Observers.Secrets;

    protected override async Task WorkAsync()
    {
        while (!IsStopping)
        {
            var key = Requests.Bytes($"{SecretSafety.Prefix}{Number}/{Chance.Below(3)}");
            var step = Chance.Below(40) switch
            {
                < 16 => RotateAsync(key),
                < 31 => ReadAsync(key),
                < 35 => ClearAsync(key),
                < 36 => PurgeAsync(),
                _ => ReplaceDataKeyAsync(),
            };
            await step;
            await PauseAsync(Chance.Between(0, World.Swarm.ThinkMax + (VirtualTime.Second / 10)));
        }
    }

    private async Task RotateAsync(ByteString key)
    {
        var text = $"{Number}.{++_count}";
        StoreSecretsRequest request =
            new() { Secrets = { new NewSecret { Key = key, Value = Requests.Bytes(text) } } };
        var stored = await AskAsync(
            AnyMember(), services => services.Secrets.StoreAsync(request, Caller.Nobody, default).AsTask());
        if (stored.Value is not { References: [var reference] })
        {
            return;
        }

        Safety.OnStored(SecretReference.IdIn(reference.Span), text);
        if ((await PutAsync(AnyMember(), new PutRequest { Key = key, Value = reference })).Value is { } put)
        {
            _written[key] = put.Header.Revision;
            World.Observers.Statistics.Count("secrets written");
        }
    }

    private async Task ReadAsync(ByteString key)
    {
        ReadSecretsRequest request = new() { Keys = { key } };
        var reader = new SecretReader($"user {Chance.Below(3)}", $"account {Chance.Below(2)}");
        var answer = await AskAsync(AnyMember(), async services =>
        {
            var caller = Caller.User(reader.User, 0, reader.Principal);
            var response = await services.Secrets.ReadAsync(request, caller, default);
            var id = SecretReference.IdIn(response.Secrets[0].Reference.Span);
            Require(Safety.OnSeen(services.Engine.Store.State, id, reader), $"{reader} is not recorded");
            return response;
        });
        if (answer.Value is not { Secrets: [var secret] })
        {
            return;
        }

        Require(secret.ModRevision >= _written.GetValueOrDefault(key), $"read the outdated {secret}");
        if (secret.ModRevision > 0)
        {
            var text = Safety.TextOf(SecretReference.IdIn(secret.Reference.Span));
            Require(secret.Value.ToStringUtf8() == text, $"expected {text}, but read {secret}");
            World.Observers.Statistics.Count("secrets read");
        }
    }

    private async Task ClearAsync(ByteString key)
    {
        ClearSecretsRequest request = new() { Key = key };
        var answer = await AskAsync(
            AnyMember(), services => services.Secrets.ClearAsync(request, Caller.Nobody, default).AsTask());
        World.Observers.Statistics.Count("versions destroyed", answer.Value?.Destroyed ?? 0);
    }

    private async Task PurgeAsync()
    {
        var answer = await AskAsync(AnyMember(), async services =>
        {
            await services.Engine.Purge.RunAsync(default);
            return new DefragmentResponse();
        });
        World.Observers.Statistics.Count("members purged", answer.Value is null ? 0 : 1);
    }

    private async Task ReplaceDataKeyAsync()
    {
        var answer = await AskAsync(AnyMember(), async services =>
        {
            var store = services.Engine.Store;
            var before = store.State.Secrets;
            var response = await services.Secrets.ReplaceDataKeyAsync(new(), Caller.Nobody, default);
            await store.ReadAsync(default);

            // A replacement that continues another one keeps the key of that one.
            var replaced = before.NeededKeys.Where(key => !response.IsContinued || key != before.DataKey);
            return replaced.Intersect(store.State.Secrets.NeededKeys).ToArray();
        });
        if (answer.Value is { } kept)
        {
            Require(kept.Length == 0, "a replaced data key is still in use");
            World.Observers.Statistics.Count("data keys replaced");
        }
    }

    private void Require(bool holds, string problem)
    {
        if (!holds)
        {
            World.Observers.Break(new Violation("secrets", $"client {Number}: {problem}"));
        }
    }
}
