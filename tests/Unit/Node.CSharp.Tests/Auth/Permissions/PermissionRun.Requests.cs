// One method for each kind of request that reads or changes keys.
using System.Net;
using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Google.Protobuf;
using Grpc.Core;
using Kv.Common.Protos;
using Kv.Common.Protos.Changes;
using Kv.Common.Protos.Elections;
using Kv.Common.Protos.Locks;
using Kv.Common.Protos.Secrets;
using Xunit;
using static Kv.Node.Tests.Grpc.Requests;

namespace Kv.Node.Tests.Auth.Permissions;

internal sealed partial class PermissionRun
{
    private const string RootOnly = "a call for root";

    /// <summary>The kinds with the most variants appear several times.</summary>
    private Func<Task>[] Kinds =>
    [
        RangeAsync, RangeStreamAsync, PutAsync, DeleteAsync, DeleteAsync,
        TxnAsync, TxnAsync, TxnAsync, TxnAsync, TxnAsync, TxnAsync, WatchAsync, WatchAsync,
        RevokeAsync, KeepAliveAsync, TimeToLiveAsync, ListLeasesAsync, LockAsync, CampaignAsync,
        ReleaseAsync, LeaderAsync, RootCallAsync, ConsoleAsync, ApplyAsync, ApplyAsync, ListChangesAsync,
        SecretsAsync,
    ];

    private static IEnumerable<ByteString> KeysInJson(JsonNode? node) => node switch
    {
        JsonArray items => items.SelectMany(KeysInJson),
        JsonObject fields => fields.SelectMany(field =>
            field.Key == "key" ? [ByteString.FromBase64((string)field.Value!)] : KeysInJson(field.Value)),
        _ => [],
    };

    private async Task RangeAsync()
    {
        var range = _random.Range();
        range.Revision = _random.OneIn(3) ? _revision - 1 : 0;
        await CheckAsync("Range", range, _model.Allows(range), _user.Keys.RangeAsync(range));
    }

    private async Task RangeStreamAsync()
    {
        var range = _random.Range();
        var call = Session.FirstAsync(_user.Keys.RangeStream(range));
        await CheckAsync("RangeStream", range, _model.Allows(range), call);
    }

    private async Task PutAsync()
    {
        var put = _random.Mostly(_random.Put, one => _model.MayWrite(one.Key));
        await CheckAsync("Put", put, _model.Allows(put), _user.Keys.PutAsync(put));
    }

    private async Task DeleteAsync()
    {
        var delete = _random.Mostly(_random.Delete, one => _model.MayWrite(one.Key, one.RangeEnd));
        await CheckAsync("DeleteRange", delete, _model.Allows(delete), _user.Keys.DeleteRangeAsync(delete));
    }

    private async Task TxnAsync()
    {
        var txn = _random.Txn(isReadOnly: _random.OneIn(4));
        await CheckAsync("Txn", txn, _model.Allows(txn), _user.Keys.TxnAsync(txn));
    }

    private async Task ApplyAsync()
    {
        var change = _random.Change();
        var kind = change.CheckOnly ? "Apply with check_only" : "Apply";
        await CheckAsync(kind, change, _model.Allows(change), _user.Changes.ApplyAsync(change));
    }

    /// <summary>A record is only returned together with a change of a key.</summary>
    private async Task ListChangesAsync()
    {
        var (key, end) = _random.Interval();
        var list = new ListRequest { Key = key, RangeEnd = end, Limit = 20, KeysOnly = _random.OneIn(2) };
        var call = _user.Changes.ListAsync(list).ResponseAsync;
        if (await CheckAsync("List", list, _model.MayRead(key, end), call))
        {
            Assert.All((await call).Changes, change =>
                Assert.True(change.Events.Count > 0 && change.User is (User or "root"), Position));
        }
    }

    private async Task SecretsAsync()
    {
        var (key, end) = _random.Interval();
        var (secrets, other) = (_user.Secrets, _random.Put().Key);
        StoreSecretsRequest store = new() { Secrets = { new NewSecret { Key = other } } };
        await CheckAsync("Store of secrets", store, _model.MayWrite(other), secrets.StoreAsync(store));
        ReadSecretsRequest read = new() { Keys = { other } };
        await CheckAsync("Read of secrets", read, _model.MayRead(other), secrets.ReadAsync(read));
        ClearSecretsRequest clear = new() { Key = key, RangeEnd = end };
        await CheckAsync("Clear of secrets", clear, _model.MayWrite(key, end), secrets.ClearAsync(clear));
    }

    private async Task RevokeAsync()
    {
        var request = new LeaseRevokeRequest { ID = _random.Lease() };
        var isAllowed = _model.MayWriteLease(request.ID);
        if (await CheckAsync("LeaseRevoke", request, isAllowed, _user.Leases.LeaseRevokeAsync(request)))
        {
            await GrantLeaseAsync(request.ID);
        }
    }

    /// <summary>Renews several leases on one stream, because each renewal needs its own check.</summary>
    private async Task KeepAliveAsync()
    {
        using var call = _user.Leases.LeaseKeepAlive();
        foreach (var id in _random.Several(1, 3, _random.Lease))
        {
            var request = new LeaseKeepAliveRequest { ID = id };
            await call.RequestStream.WriteAsync(request);
            var response = Session.NextAsync(call.ResponseStream);
            if (!await CheckAsync("LeaseKeepAlive", request, _model.MayWriteLease(id), response))
            {
                return;
            }
        }
    }

    private async Task TimeToLiveAsync()
    {
        var request = new LeaseTimeToLiveRequest { ID = _random.Lease(), Keys = !_random.OneIn(4) };
        var isAllowed = !request.Keys || _model.MayReadLease(request.ID);
        await CheckAsync("LeaseTimeToLive", request, isAllowed, _user.Leases.LeaseTimeToLiveAsync(request));
    }

    private async Task ListLeasesAsync()
    {
        var isAllowed = _model.Rows.All(row => row.Lease == 0 || _model.MayRead(row.Key));
        await CheckAsync("LeaseLeases", "all leases", isAllowed, _user.Leases.LeaseLeasesAsync(new()));
    }

    private async Task LockAsync()
    {
        var (name, lease, isAllowed) = await PrepareQueueAsync();
        var request = new LockRequest { Name = name, Lease = lease };
        await CheckAsync("Lock", request, isAllowed, _user.Locks.LockAsync(request));
    }

    private async Task CampaignAsync()
    {
        var (name, lease, isAllowed) = await PrepareQueueAsync();
        var request = new CampaignRequest { Name = name, Lease = lease, Value = _random.Value() };
        await CheckAsync("Campaign", request, isAllowed, _user.Elections.CampaignAsync(request));
    }

    /// <summary>Chooses a queue, and deletes the keys for which the user would wait.</summary>
    private async Task<(ByteString Name, long Lease, bool IsAllowed)> PrepareQueueAsync()
    {
        var (name, lease) = (_random.OneOf("a", "b"), _random.Lease());
        var (prefix, end, own) = (Text($"{name}/"), Text($"{name}0"), Text($"{name}/{lease}"));
        await _root.Keys.TxnAsync(Then(
            Delete($"{name}/", $"{name}/{lease}"), Delete($"{name}/{lease}\0", $"{name}0")));
        await RefreshAsync();
        var isAllowed = _model.MayRead(prefix, end) && _model.MayWrite(own) && _model.MayWriteLease(lease);
        return (Text(name), lease, isAllowed);
    }

    /// <summary>These calls take any key, which need not belong to the named queue.</summary>
    private async Task ReleaseAsync()
    {
        var row = _random.OneOf([.. _model.Rows]);
        var leader = new LeaderKey { Name = Text(_random.OneOf("a", "b")), Key = row.Key };
        (leader.Rev, leader.Lease) = (row.CreateRevision, _random.Lease());
        var mayReplace = _model.MayRead(row.Key) && _model.MayWrite(row.Key);
        if (_random.OneIn(3))
        {
            var unlock = new UnlockRequest { Key = row.Key };
            await CheckAsync("Unlock", unlock, _model.MayWrite(row.Key), _user.Locks.UnlockAsync(unlock));
        }
        else if (_random.OneIn(2))
        {
            var resign = new ResignRequest { Leader = leader };
            await CheckAsync("Resign", resign, mayReplace, _user.Elections.ResignAsync(resign));
        }
        else
        {
            var proclaim = new ProclaimRequest { Leader = leader, Value = _random.Value() };
            var isAllowed = mayReplace && _model.MayWriteLease(leader.Lease);
            await CheckAsync("Proclaim", proclaim, isAllowed, _user.Elections.ProclaimAsync(proclaim));
        }
    }

    private async Task LeaderAsync()
    {
        // Without a candidate, Observe would wait.
        var name = _random.OneOf("a", "b");
        await PutAsRootAsync(Text($"{name}/{_random.Lease()}"));
        var request = new LeaderRequest { Name = Text(name) };
        var isAllowed = _model.MayRead(Text($"{name}/"), Text($"{name}0"));
        await CheckAsync("Leader", request, isAllowed, _user.Elections.LeaderAsync(request));
        await CheckAsync("Observe", request, isAllowed, Session.FirstAsync(_user.Elections.Observe(request)));
    }

    /// <summary>These calls read or change all keys, whatever the user's permissions for them.</summary>
    private async Task RootCallAsync()
    {
        await CheckAsync(RootOnly, "Snapshot", false, Session.FirstAsync(_user.Maintenance.Snapshot(new())));
        await CheckAsync(RootOnly, "HashKV", false, _user.Maintenance.HashKVAsync(new()));
        await CheckAsync(RootOnly, "Compact", false, _user.Keys.CompactAsync(new() { Revision = _revision }));
    }

    /// <summary>Opens several watchers on one stream. The roles may change while the last one is
    /// open.</summary>
    private async Task WatchAsync()
    {
        using var call = _user.Watches.Watch();
        var intervals = _random.Several(
            1, 3, () => _random.Mostly(_random.Interval, one => _model.MayRead(one.Key, one.End)));
        foreach (var (number, (key, end)) in intervals.Index())
        {
            var create = new WatchCreateRequest { Key = key, RangeEnd = end, PrevKv = _random.OneIn(2) };
            create.WatchId = number + 1;
            create.StartRevision = _random.OneIn(2) ? Math.Max(1, _revision - 20) : 0;
            await call.RequestStream.WriteAsync(new() { CreateRequest = create });
            var created = ReadWatchAsync(call.ResponseStream, response => response.Created);
            if (!await CheckAsync("Watch", create, _model.MayRead(key, end), created))
            {
                continue;
            }

            await CheckEventsAsync("Watch");
            if (_random.OneIn(2))
            {
                await ReplaceRolesAsync();
                await CheckEventsAsync("Watch with new roles");
                return;
            }

            await call.RequestStream.WriteAsync(new() { CancelRequest = new() { WatchId = create.WatchId } });
            await ReadWatchAsync(call.ResponseStream, response => response.Canceled);

            // Events arrive in order, so the event of the second write ends the wait.
            async Task CheckEventsAsync(string kind)
            {
                await PutAsRootAsync(_random.Key());
                var last = await PutAsRootAsync(key);
                var events = ReadWatchAsync(
                    call.ResponseStream, response => response.Events.Any(one => one.Kv.ModRevision == last));
                await CheckAsync(kind, create, _model.MayRead(key, end), events);
            }
        }
    }

    /// <summary>Reads up to a certain response, and throws a denial like that of a unary call.</summary>
    private async Task<List<WatchResponse>> ReadWatchAsync(
        IAsyncStreamReader<WatchResponse> stream, Func<WatchResponse, bool> isLast)
    {
        List<WatchResponse> responses = [];
        do
        {
            responses.Add(await Session.NextAsync(stream));
            Assert.All(KeysIn(responses[^1]), key => Assert.True(_model.MayRead(key), Position));
            if (responses[^1].CancelReason.EndsWith(Denied, StringComparison.Ordinal))
            {
                throw new RpcException(new Status(StatusCode.PermissionDenied, Denied));
            }
        }
        while (!isLast(responses[^1]));
        return responses;
    }

    /// <summary>The web console's requests omit the keys that the user may not read, instead of
    /// failing.</summary>
    private async Task ConsoleAsync()
    {
        var (key, end) = _random.Interval();
        end = end.IsEmpty ? Zero : end;
        var path = _random.OneOf("folder", "search", "changes", "queues", "leases");
        var query = new JsonObject
        {
            ["key"] = key.ToBase64(),
            ["rangeEnd"] = end.ToBase64(),
            ["separator"] = "",
            ["text"] = Text(_random.OneOf("a", "b", "x")).ToBase64(),
            ["inValues"] = true,
            ["limit"] = 100,
            ["from"] = Math.Max(1, _revision - 20),
            ["to"] = _revision,
        };
        using var request = new HttpRequestMessage(HttpMethod.Post, $"console/api/{path}");
        request.Content = JsonContent.Create(query);
        request.Headers.TryAddWithoutValidation("Authorization", _user.Token);
        using var response = await _node.Http.SendAsync(request);
        var answer = JsonNode.Parse(await response.Content.ReadAsStringAsync())!;
        var context = $"{Position}: {path} {query.ToJsonString()} returned {answer.ToJsonString()}";
        Assert.True(response.StatusCode is HttpStatusCode.OK or HttpStatusCode.Forbidden, context);
        Assert.True(KeysInJson(answer).All(found => _model.MayRead(found)), context);
        foreach (var lease in answer["leases"]?.AsArray() ?? [])
        {
            var rows = _model.Rows.Where(row => $"{row.Lease}" == (string?)lease);
            Assert.True(rows.Any(row => _model.MayRead(row.Key)), context);
        }

        _outcomes.Add(("a request of the console", response.IsSuccessStatusCode));
    }
}
