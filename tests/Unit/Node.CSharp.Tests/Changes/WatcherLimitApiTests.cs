using Google.Protobuf;
using Grpc.Core;
using Kv.Common.Protos;
using Kv.Node.Protocol;
using Kv.Common.Protos.Changes;
using Kv.Node.Tests.Http;
using Xunit;
using static Kv.Node.Tests.Grpc.Requests;
using AuthClient = Kv.Common.Protos.Auth.AuthClient;
using ChangesClient = Kv.Common.Protos.Changes.Changes.ChangesClient;
using WatchClient = Kv.Common.Protos.Watch.WatchClient;

namespace Kv.Node.Tests.Changes;

/// <summary>Tests that a change needs permission to send watchers more than gRPC's default limit.</summary>
[Trait("Tier", "extended")]
public sealed class WatcherLimitApiTests(NodeFixture fixture) : IClassFixture<NodeFixture>
{
    private const int LimitBytes = 4 << 20;

    private readonly ChangesClient _changes = new(fixture.Node.Channel);

    /// <summary>Each case starts with the keys 0 to 4, which have a million bytes each.</summary>
    [Theory]
    [InlineData("new keys", 4, true)]
    [InlineData("new keys", 5, false)]
    [InlineData("small values", 4, true)]
    [InlineData("small values", 5, false)]
    [InlineData("large values", 2, true)]
    [InlineData("large values", 3, false)]
    [InlineData("kept values", 2, true)]
    [InlineData("kept values", 3, false)]
    [InlineData("deletions", 4, true)]
    [InlineData("deletions", 5, false)]
    [InlineData("a range and a put", 4, true)]
    [InlineData("a range and a put", 5, false)]
    [InlineData("only a range", 5, true)]
    public async Task The_events_count_with_their_previous_values(string kind, int count, bool fits)
    {
        var folder = $"{kind} {count}/";
        await FillAsync(_changes, folder);
        var keys = Enumerable.Range(0, count).Select(i => $"{folder}{i}");
        var change = Change(kind switch
        {
            "new keys" => keys.Select(key => PutOf("new " + key, 1_000_000)),
            "small values" => keys.Select(key => PutOf(key, 1)),
            "large values" => keys.Select(key => PutOf(key, 1_000_000)),
            "kept values" => keys.Select(
                key => new RequestOp { RequestPut = new() { Key = Text(key), IgnoreValue = true } }),
            "deletions" => keys.Select(key => Delete(key)),
            "a range and a put" => [Delete($"{folder}0", $"{folder}{count}"), Put("other")],
            _ => [Delete($"{folder}0", $"{folder}{count}")],
        });

        var before = fixture.Node.Engine.Store.State.Revision;
        Assert.Equal(fits, await IsAcceptedAsync(_changes, new(change) { CheckOnly = true }));
        Assert.Equal(fits, await IsAcceptedAsync(_changes, change));
        Assert.Equal(fits ? before + 1 : before, fixture.Node.Engine.Store.State.Revision);
        Assert.True(await IsAcceptedAsync(_changes, new(change) { AllowLarge = true }));
    }

    [Fact]
    public async Task The_largest_accepted_change_almost_fills_the_message_of_a_watcher()
    {
        await _changes.ApplyAsync(Overwrite(0));
        var (accepted, refused) = (0, 1_500_000);
        while (refused - accepted > 1)
        {
            var bytes = (accepted + refused) / 2;
            var fits = await IsAcceptedAsync(_changes, new(Overwrite(bytes)) { CheckOnly = true });
            (accepted, refused) = fits ? (bytes, refused) : (accepted, bytes);
        }

        var revision = (await _changes.ApplyAsync(Overwrite(accepted))).Header.Revision;
        using var watch = new WatchClient(fixture.Node.Channel).Watch();
        var create = new WatchCreateRequest { Key = Text("edge/"), RangeEnd = Text("edge0"), PrevKv = true };
        create.StartRevision = revision;
        await watch.RequestStream.WriteAsync(new() { CreateRequest = create });
        var events = await watch.ResponseStream.ReadAllAsync().FirstAsync(one => one.Events.Count > 0);
        Assert.InRange(events.CalculateSize(), LimitBytes - 2_000, LimitBytes);

        static ApplyRequest Overwrite(int bytes) => Change(
            Enumerable.Range(0, 200).Select(i => PutOf($"edge/{i}", 8_000)).Append(PutOf("edge/x", bytes)));
    }

    [Fact]
    public async Task A_repeated_change_is_not_refused_for_the_values_that_it_has_written()
    {
        var change = Change(Enumerable.Range(0, 3).Select(i => PutOf($"again/{i}", 1_000_000)));
        change.Id = Text("0123456789abcdef");
        Assert.Equal(await _changes.ApplyAsync(change), await _changes.ApplyAsync(change));
    }

    [Fact]
    public async Task The_refusal_reveals_no_sizes_to_a_user_who_may_not_read_the_keys()
    {
        await using var node = await RunningNode.StartAsync();
        var (auth, changes) = (new AuthClient(node.Channel), new ChangesClient(node.Channel));
        await FillAsync(changes, "a/");
        await FillAsync(changes, "b/");
        await auth.RoleAddAsync(new() { Name = "writer" });
        var write = new Permission { Key = Text("a/"), RangeEnd = Text("a0") };
        write.PermType = Permission.Types.Type.Write;
        await auth.RoleGrantPermissionAsync(new() { Name = "writer", Perm = write });
        foreach (var name in new[] { "root", "writer" })
        {
            await auth.UserAddAsync(new() { Name = name, Password = "pw" });
            await auth.UserGrantRoleAsync(new() { User = name, Role = name });
        }

        await auth.AuthEnableAsync(new());
        var (root, writer) = (await LogInAsync("root"), await LogInAsync("writer"));
        ApplyRequest[] probes =
        [
            Change(Enumerable.Range(0, 5).Select(i => Put($"a/{i}"))),
            Change(Enumerable.Range(0, 5).Select(i => Delete($"a/{i}"))),
            Change([Delete("a/0", "a/9"), Put("a/x")]),
        ];
        foreach (var probe in probes)
        {
            probe.CheckOnly = true;
            Assert.False(await IsAcceptedAsync(changes, probe, root));
            Assert.True(await IsAcceptedAsync(changes, probe, writer));
        }

        var large = Change(Enumerable.Range(0, 5).Select(i => PutOf($"a/{i}", 1_000_000)));
        Assert.False(await IsAcceptedAsync(changes, large, writer));
        var forbidden = Change(Enumerable.Range(0, 5).Select(i => PutOf($"b/{i}", 1_000_000)));
        var error = await Assert.ThrowsAsync<RpcException>(() => IsAcceptedAsync(changes, forbidden, writer));
        Assert.Equal(StatusCode.PermissionDenied, error.StatusCode);

        async Task<Metadata> LogInAsync(string name) =>
            [new("token", (await auth.AuthenticateAsync(new() { Name = name, Password = "pw" })).Token)];
    }

    private static RequestOp PutOf(string key, int bytes) =>
        new() { RequestPut = new() { Key = Text(key), Value = ByteString.CopyFrom(new byte[bytes]) } };

    private static ApplyRequest Change(IEnumerable<RequestOp> writes) => new() { Txn = Then([.. writes]) };

    private static async Task FillAsync(ChangesClient changes, string folder)
    {
        var puts = Enumerable.Range(0, 5).Select(i => PutOf($"{folder}{i}", 1_000_000));
        await changes.ApplyAsync(new(Change(puts)) { AllowLarge = true });
    }

    private static async Task<bool> IsAcceptedAsync(
        ChangesClient changes, ApplyRequest change, Metadata? login = null)
    {
        try
        {
            return (await changes.ApplyAsync(change, login)).Succeeded;
        }
        catch (RpcException error) when (error.Status.Detail == ChangeErrors.TooLargeForWatchers.Message)
        {
            return false;
        }
    }
}
