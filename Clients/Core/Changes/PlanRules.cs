using Kv.Client.Core.Host;
using Kv.Client.Core.Locks;
using Kv.Client.Core.Messages;
using Kv.Client.Core.Secrets;
using Kv.Client.Core.Text;

namespace Kv.Client.Core.Changes;

/// <summary>Why the rules allow no plan. The planner turns it into the client's own exception.</summary>
internal sealed class PlanRefusal(FailureKind kind, RpcCode code, string message, object? subject = null)
    : Exception(message)
{
    private const int NamedMax = 10;

    public Failure Failure { get; } = new(kind, code, message) { Request = subject };

    /// <param name="current">The first key that has changed, if it exists.</param>
    public static PlanRefusal Conflict(string message, KeyValue? current) =>
        new(FailureKind.Conflict, RpcCode.FailedPrecondition, message, current);

    /// <summary>Returns the error for keys that another client has changed.</summary>
    /// <param name="current">The first of these keys as it is now, if it exists.</param>
    public static PlanRefusal Changed(IReadOnlyList<byte[]> keys, KeyValue? current)
    {
        var names = string.Join(", ", keys.Take(NamedMax).Select(key => $"'{KvText.Decode(key)}'"));
        var rest = keys.Count > NamedMax ? $" and {keys.Count - NamedMax} more" : "";
        var subject = keys.Count switch
        {
            0 => "Other keys with the prefix have",
            1 => $"The key {names} has",
            _ => $"The keys {names}{rest} have",
        };
        return Conflict($"{subject} changed in the meantime.", current);
    }
}

/// <summary>The rules that several kinds of plans share.</summary>
internal static class PlanRules
{
    public static string NameOf(KeyValue row) => KvText.Decode(row.Key);

    public static bool IsSecret(KeyValue? row) => SecretValues.IsReference(row?.Value);

    /// <summary>Returns null if each key has the same revision in both states.</summary>
    public static PlanRefusal? FindConflict(IEnumerable<Difference> states)
    {
        var changed = states.Where(one => one.ChangesRevision).ToList();
        var keys = changed.ConvertAll(one => one.Key);
        return keys.Count == 0 ? null : PlanRefusal.Changed(keys, changed[0].After);
    }

    /// <summary>The cluster would also refuse the plain value, but only after a review or a plan has shown
    /// it.</summary>
    public static void RequireSecretsStay(IEnumerable<Difference> differences)
    {
        foreach (var (before, after) in differences)
        {
            if (IsSecret(before) && after is not null && !IsSecret(after))
            {
                var message = $"the key '{NameOf(after)}' is a secret, and cannot get a plain value: leave "
                    + "the key out, or remove it first";
                throw new PlanRefusal(FailureKind.Refused, RpcCode.FailedPrecondition, message);
            }
        }
    }

    public static void RequireNoClaims(IEnumerable<Difference> differences)
    {
        foreach (var (before, after) in differences)
        {
            if (before is not null && after is not null && LockQueue.IsClaim(before))
            {
                throw ClaimError(before);
            }
        }
    }

    public static PlanRefusal ClaimError(KeyValue claim) => new(
        FailureKind.Invalid,
        RpcCode.InvalidArgument,
        $"The key '{NameOf(claim)}' is a claim on a lock or election, which only its client may write.");
}
