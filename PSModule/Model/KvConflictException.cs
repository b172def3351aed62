using System;
using System.Management.Automation;
using Kv.PowerShell.Model;
using Kv.PowerShell.Values;

// This class is here because it contains a key. It has the namespace of the other exceptions, which scripts use to catch it.
namespace Kv.PowerShell.Errors;

/// <summary>The condition of a write was not met, so nothing was written.</summary>
public sealed class KvConflictException : KvException
{
    internal KvConflictException(string message, KvKey? current)
        : base(KvErrorId.Conflict, current is null ? ErrorCategory.InvalidOperation : ErrorCategory.ResourceExists, message)
    {
        Current = current;
        Code = KvStatusCode.FailedPrecondition;
    }

    /// <summary>The current key; null if it does not exist.</summary>
    public KvKey? Current { get; }

    /// <summary>Completes the error of a change with its outcome and advice.</summary>
    /// <param name="failure">The error of the client core.</param>
    /// <param name="progress">How far the change got; null if it has written nothing.</param>
    /// <param name="splitting">How to write a change in several revisions.</param>
    /// <param name="afterConflict">What to do about keys that have changed; by default, repeat the
    /// command.</param>
    internal static KvException Explain(
        KvException failure, string? progress, string splitting, string? afterConflict = null)
    {
        var outcome = progress ?? "Nothing was written.";
        var current = failure.Failure?.Request is KeyValue row ? new KvKey(row, ValueForm.Text) : null;
        switch (failure.Failure?.Kind)
        {
            case FailureKind.Conflict:
                return new KvConflictException($"{failure.Message} {outcome}", current)
                {
                    RecommendedAction = afterConflict ?? "Review the keys, and run the command again.",
                };
            case FailureKind.KeyExists:
                return new KvConflictException(
                    $"{failure.Message} {outcome} Use -Force to overwrite it.", current);
            case FailureKind.NeedsRemoval:
                const string Removal =
                    "To remove the keys that are not in the files, use Sync-KvKey -Delete.";
                return new KvConflictException($"{failure.Message} {outcome} {Removal}", current);
            case FailureKind.NeedsForce:
                const string Force = "To undo it anyway, add -Force. To go back in time, use Restore-KvKey.";
                return new KvConflictException($"{failure.Message} {outcome} {Force}", null);
            case FailureKind.NeedsTakeover:
                const string Takeover = "Remove the key from the files, or export them with "
                    + "-IncludeLeased:$false. To make the key permanent, add -IncludeLeased, but not "
                    + "-Delete: together, they remove all other expiring keys.";
                return new KvConflictException($"{failure.Message} {outcome} {Takeover}", current);
            case FailureKind.NeedsSecretChoice:
                failure.Advice = $"{outcome} To also restore the secrets, add -IncludeSecrets.";
                return failure;
            case FailureKind.TooLarge:
                failure.Advice = $"{outcome} {splitting}";
                return failure;
            case FailureKind.NeedsLarge:
                const string Large = "If all watchers of these keys accept larger messages, add -Large.";
                failure.Advice = $"{outcome} {splitting} {Large}";
                return failure;
            default:
                failure.Advice = progress is null ? failure.Advice : $"{failure.Advice} {progress}".Trim();
                return failure;
        }
    }
}
