using System;
using System.Collections;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Threading.Tasks;
using Kv.PowerShell.Calls;
using Kv.PowerShell.Client;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Values;

namespace Kv.PowerShell.Commands;

/// <summary>Base class of the completers that query the cluster.</summary>
public abstract class NameCompleterBase : CompleterBase
{
    private protected override IEnumerable<Candidate> Candidates(string start, IDictionary bound) =>
        CompletionCache
            .Get(bound, $"{GetType().Name} {start}", (client, call) => NamesAsync(client, start, call))
            .Select(static name => new Candidate(name));

    /// <summary>Gets the existing names; the result may be limited to those with this beginning.</summary>
    private protected abstract Task<string[]> NamesAsync(KvClient client, string start, KvCall call);

    private protected static RangeRequest KeysStartingWith(string start, int limit) =>
        KeyRange.Prefix(start).ToRequest() with { KeysOnly = true, Limit = limit, Serializable = true };
}

/// <summary>Completes keys.</summary>
public sealed class KvKeyCompleter : NameCompleterBase
{
    private const int KeysMax = 50;

    private protected override async Task<string[]> NamesAsync(KvClient client, string start, KvCall call)
    {
        var request = KeysStartingWith(start, KeysMax);
        var response = await client.RangeAsync(request, call).ConfigureAwait(false);
        return [.. response.Kvs.Select(static row => KvText.Decode(row.Key))];
    }
}

/// <summary>Completes the names of locks and elections that are in use.</summary>
public sealed class KvLockCompleter : NameCompleterBase
{
    private const int PagesMax = 5;
    private const int KeysPerPage = 200;

    private protected override async Task<string[]> NamesAsync(KvClient client, string start, KvCall call)
    {
        var request = KeysStartingWith(start, KeysPerPage);
        List<KeyValue> rows = [];
        for (var page = 0; page < PagesMax; page++)
        {
            var response = await client.RangeAsync(request, call).ConfigureAwait(false);
            rows.AddRange(response.Kvs);
            if (!response.More)
            {
                break;
            }

            // Skip the rest of a large folder, which would hide all locks after it.
            var last = KvText.Decode(response.Kvs.Last().Key);
            var slash = last.IndexOf('/', Math.Min(Math.Max(start.Length, 1), last.Length));
            request.Key = KvText.Encode(slash < 0 ? last + "\0" : last.Substring(0, slash) + "0");
        }

        return [.. rows.Select(LockQueue.EntryOf).Where(static entry => entry.IsClaim)
            .Select(static claim => KvText.Decode(claim.Name)).Distinct()];
    }
}

/// <summary>Completes the names of scheduled tasks.</summary>
public sealed class KvTaskCompleter : NameCompleterBase
{
    private const int KeysMax = 100 * TaskKeys.CountMax;

    private protected override async Task<string[]> NamesAsync(KvClient client, string start, KvCall call)
    {
        var request = KeysStartingWith(TaskKeys.Root + start, KeysMax);
        var response = await client.RangeAsync(request, call).ConfigureAwait(false);
        return [.. response.Kvs.Select(row => TaskKeys.NameOf(row.Key)).OfType<string>().Distinct()];
    }
}

/// <summary>Completes names of members.</summary>
public sealed class KvMemberCompleter : NameCompleterBase
{
    private protected override async Task<string[]> NamesAsync(KvClient client, string start, KvCall call)
    {
        var response = await client.MemberListAsync(call).ConfigureAwait(false);
        return [.. response.Members.Select(static m => m.Name ?? string.Empty).Where(static n => n.Length > 0)];
    }
}

/// <summary>Completes ids of leases in hexadecimal, as printed by etcdctl.</summary>
public sealed class KvLeaseCompleter : NameCompleterBase
{
    private protected override async Task<string[]> NamesAsync(KvClient client, string start, KvCall call)
    {
        var response = await client.LeaseListAsync(call).ConfigureAwait(false);
        return [.. response.Leases.Select(static l => l.Id.ToString("x16", CultureInfo.InvariantCulture))];
    }
}

/// <summary>Completes names of users.</summary>
public sealed class KvUserCompleter : NameCompleterBase
{
    private protected override async Task<string[]> NamesAsync(KvClient client, string start, KvCall call) =>
        (await client.SendAsync(new UserListRequest(), call).ConfigureAwait(false)).Users;
}

/// <summary>Completes names of roles.</summary>
public sealed class KvRoleCompleter : NameCompleterBase
{
    private protected override async Task<string[]> NamesAsync(KvClient client, string start, KvCall call) =>
        (await client.SendAsync(new RoleListRequest(), call).ConfigureAwait(false)).Roles;
}
