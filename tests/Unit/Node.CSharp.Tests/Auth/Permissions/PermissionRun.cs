using System.Collections;
using Google.Protobuf;
using Grpc.Core;
using Kv.Common.Protos;
using Kv.Node.Tests.Http;
using Xunit;
using static Kv.Node.Tests.Grpc.Requests;

namespace Kv.Node.Tests.Auth.Permissions;

/// <summary>Checks three properties of each request: the server denies it exactly if the model does, the
/// response has only keys that the user may read, and only keys that the user may write have changed. The
/// last two do not depend on the model's rules for requests. PermissionRun.Requests.cs has the
/// requests.</summary>
internal sealed partial class PermissionRun
{
    private const string User = "anna";
    private const string Denied = "etcdserver: permission denied";

    private static readonly ByteString Zero = Text("\0");

    private readonly PermissionModel _model = new();
    private readonly HashSet<(string Kind, bool IsAllowed)> _outcomes = [];
    private readonly RunningNode _node;
    private readonly Session _root;
    private readonly Session _user;
    private readonly RandomRequests _random;
    private readonly int _seed;
    private long _revision;
    private int _step;
    private int _roles;

    private PermissionRun(RunningNode node, Session root, Session user, int seed)
    {
        (_node, _root, _user, _seed) = (node, root, user, seed);
        _random = new RandomRequests(new Random(seed), _model);
    }

    private string Position => $"TEST_SEED={_seed}, step {_step}";

    public static async Task<PermissionRun> StartAsync(RunningNode node, int seed)
    {
        var users = new Session(node, null).Users;
        await users.UserAddAsync(new() { Name = "root", Password = Session.Password });
        await users.UserAddAsync(new() { Name = User, Password = Session.Password });
        await users.UserGrantRoleAsync(new() { User = "root", Role = "root" });

        // This role exists, but the user does not have it.
        await users.RoleAddAsync(new() { Name = "other" });
        var everything = new Permission { Key = Zero, RangeEnd = Zero };
        everything.PermType = Permission.Types.Type.Readwrite;
        await users.RoleGrantPermissionAsync(new() { Name = "other", Perm = everything });

        await users.AuthEnableAsync(new());
        var root = await Session.LogInAsync(node, "root");
        var run = new PermissionRun(node, root, await Session.LogInAsync(node, User), seed);
        for (var id = 1; id <= RandomRequests.Leases; id++)
        {
            await run.GrantLeaseAsync(id);
        }

        return run;
    }

    /// <summary>Deletes the old roles last, so that an open watch ends only if the new roles forbid
    /// it.</summary>
    public async Task ReplaceRolesAsync()
    {
        string[] old = [.. _model.Roles.Keys];
        _model.Roles.Clear();
        var roles = _random.Several(1, 3, () => _random.Several(1, 3, _random.Permission));
        foreach (var permissions in roles)
        {
            var name = $"role{++_roles}";

            // A second permission for the same keys would replace the first.
            _model.Roles[name] = [.. permissions.DistinctBy(one => (one.Key, one.RangeEnd))];
            await _root.Users.RoleAddAsync(new() { Name = name });
            await _root.Users.UserGrantRoleAsync(new() { User = User, Role = name });
            foreach (var permission in _model.Roles[name])
            {
                await _root.Users.RoleGrantPermissionAsync(new() { Name = name, Perm = permission });
            }
        }

        foreach (var name in old)
        {
            await _root.Users.RoleDeleteAsync(new() { Role = name });
        }
    }

    /// <summary>Lets root write a key, so that the store does not become empty, and checks one
    /// request.</summary>
    public async Task StepAsync()
    {
        _step++;
        await PutAsRootAsync(_random.Key());
        await _random.OneOf(Kinds)();
    }

    /// <summary>Lists the kinds of requests that were only allowed or only denied.</summary>
    public IEnumerable<string> MissingOutcomes() =>
        from outcome in _outcomes
        where outcome.Kind != RootOnly && !_outcomes.Contains((outcome.Kind, !outcome.IsAllowed))
        select outcome.Kind;

    /// <summary>Finds the keys in a response, at any depth.</summary>
    private static IEnumerable<ByteString> KeysIn(object? part) => part switch
    {
        KeyValue row => [row.Key],
        LeaseTimeToLiveResponse lease => lease.Keys,
        IMessage message => message.Descriptor.Fields.InFieldNumberOrder()
            .SelectMany(field => KeysIn(field.Accessor.GetValue(message))),
        IList items => items.Cast<object>().SelectMany(KeysIn),
        _ => [],
    };

    private static bool IsDenial(RpcException error) =>
        error.Status.Detail.EndsWith(Denied, StringComparison.Ordinal);

    private async Task GrantLeaseAsync(long id) =>
        await _root.Leases.LeaseGrantAsync(new() { ID = id, TTL = 1_000_000 });

    /// <returns>The revision of the write.</returns>
    private async Task<long> PutAsRootAsync(ByteString key)
    {
        var put = new PutRequest { Key = key, Value = _random.Value() };
        put.Lease = _random.OneIn(3) ? _random.Lease() : 0;
        _revision = (await _root.Keys.PutAsync(put)).Header.Revision;
        await RefreshAsync();
        return _revision;
    }

    private async Task RefreshAsync()
    {
        var all = new RangeRequest { Key = Zero, RangeEnd = Zero, KeysOnly = true };
        _model.Rows = (await _root.Keys.RangeAsync(all)).Kvs;
    }

    private Task<bool> CheckAsync<T>(string kind, object request, bool isAllowed, AsyncUnaryCall<T> call) =>
        CheckAsync(kind, request, isAllowed, call.ResponseAsync);

    /// <returns>True if the request succeeded.</returns>
    private async Task<bool> CheckAsync<T>(string kind, object request, bool isAllowed, Task<T> call)
    {
        object? response = null;
        RpcException? error = null;
        try
        {
            response = await call;
        }
        catch (RpcException problem) when (problem.StatusCode != StatusCode.DeadlineExceeded)
        {
            error = problem;
        }

        var before = _model.Rows;
        await RefreshAsync();
        var changed = before.Except(_model.Rows).Concat(_model.Rows.Except(before)).ToList();
        Require(KeysIn(response).All(key => _model.MayRead(key)), "returned a key without permission");
        Require(changed.All(row => _model.MayWrite(row.Key)), "changed a key without permission");
        Require(error is null || changed.Count == 0, "failed, but changed a key");

        // The server refuses such a transaction before it checks permissions or reads a key.
        if (error?.Status.Detail != "etcdserver: duplicate key given in txn request")
        {
            var isDenied = error is not null && IsDenial(error);
            Require(isDenied != isAllowed, isAllowed ? "was denied" : "was not denied");
            if (error is null || isDenied)
            {
                _outcomes.Add((kind, isAllowed));
            }
        }

        return error is null;

        void Require(bool holds, string problem)
        {
            if (!holds)
            {
                Assert.Fail($"""
                    {Position}: {kind} {problem}
                    request: {request}
                    result: {error?.Status.Detail ?? response}
                    permissions: {string.Join(", ", _model.Roles.Values.SelectMany(role => role))}
                    keys before: {string.Join(", ", before)}
                    """);
            }
        }
    }
}
